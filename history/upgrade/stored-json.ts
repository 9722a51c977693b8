/**
 * This folder is the only place that knows what earlier releases stored. Each kind of record has one function here,
 * which runs before validation and returns the record as this version writes it. A record that is current, or that
 * is too damaged to convert, is returned as it is.
 */

import { isRecord, type Json } from '../operation.ts';

export type Fields = { readonly [name: string]: Json };

export const fieldsOf = (json: Json | undefined): Fields => (json !== undefined && isRecord(json) ? json : {});
export const listOf = (json: Json | undefined): readonly Json[] => (Array.isArray(json) ? json : []);
export const textsOf = (json: Json | undefined): string[] => listOf(json).filter((one) => typeof one === 'string');

/** Applies `upgrade` to the records of a list. Anything else is left to validation. */
export const mapRecords = (list: Json, upgrade: (record: Fields) => Json): Json =>
  Array.isArray(list) ? list.map((one) => (isRecord(one) ? upgrade(one) : one)) : list;
