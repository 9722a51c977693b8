/**
 * Generates the tracer's protocol.h from the tables in world/simulator/protocol/, so that C and TypeScript agree. The
 * header is committed, and a test checks that it is current. Run `node scripts/write-tracer-header.ts`.
 */

import { writeFileSync } from 'node:fs';
import { RECENT_FILES_MAX } from '../world/disk/damage.ts';
import * as constants from '../world/simulator/protocol/constants.ts';
import * as enums from '../world/simulator/protocol/enums.ts';
import {
  DISK_LATENCY,
  RANGE,
  RECORD,
  REPLY,
  REQUEST,
  SOCKET_SETTINGS,
  type StructFieldType,
  type StructLayout,
} from '../world/simulator/protocol/structs.ts';

export const TRACER_HEADER = new URL('../world/simulator/tracer/protocol.h', import.meta.url);

const PREAMBLE = `/*
 * The constants, enumerations and binary layouts that the tracer shares with the TypeScript simulator.
 *
 * Generated: do not edit. They are defined and documented in world/simulator/protocol/, and RECENT_FILES_MAX in
 * world/disk/damage.ts. Change them there, and run \`node scripts/write-tracer-header.ts\`.
 */

#pragma once

#include <stdint.h>`;

export function formatTracerHeader(): string {
  const macros = Object.entries({ ...constants, RECENT_FILES_MAX }).map(
    ([name, value]) => `#define ${name} ${formatLiteral(value)}`,
  );
  const sections = [
    PREAMBLE,
    macros.sort().join('\n'),
    formatEnum('command', 'COMMAND', enums.COMMANDS),
    formatEnum('outcome', 'OUTCOME', enums.OUTCOMES),
    formatEnum('feature', 'FEATURE', enums.MISSING_FEATURES),
    formatEnum('disk_work', 'DISK', enums.DISK_WORK),
    formatEnum('subject', 'SUBJECT', enums.SUBJECTS),
    formatEnum('socket_call', 'SOCKET_CALL', enums.SOCKET_CALLS),
    formatEnum('socket_event', 'SOCKET_EVENT', enums.SOCKET_EVENTS),
    formatEnum('unsimulated', 'UNSIMULATED', enums.UNSIMULATED_FEATURES),
    formatEnum('disk_command', 'DISK_COMMAND', enums.DISK_COMMANDS),
    formatEnum('disk_report', 'REPORT', enums.DISK_REPORTS),
    formatEnum('disk_fault', 'DISK_FAULT', enums.DISK_FAULTS),
    formatEnum('view_record', 'VIEW', enums.VIEW_RECORDS),
    formatEnum('crash_call', 'CRASH_AT', enums.CRASH_CALLS),
    formatEnum('crash_side', 'CRASH', enums.CRASH_SIDES),
    formatEnum('crash_receivers', 'CRASH_TO', enums.CRASH_RECEIVERS),
    formatEnum('crash_condition', 'CRASH_CONDITION', enums.CRASH_CONDITIONS),
    formatEnum('crash_report', 'CRASH_REPORT', enums.CRASH_REPORTS),
    formatEnum('observation', 'OBSERVATION', enums.OBSERVATIONS),
    formatEnum('io_report', 'IO', enums.IO_REPORTS),
    ...[RANGE, DISK_LATENCY, REQUEST, REPLY, RECORD, SOCKET_SETTINGS].map(formatStruct),
  ];
  return `${sections.join('\n\n')}\n`;
}

function formatLiteral(value: string | number): string {
  return typeof value === 'number' && value >= 2 ** 31 ? `${value}LL` : JSON.stringify(value);
}

function formatEnum(tag: string, prefix: string, names: readonly string[]): string {
  const members = names.map((name) => `  ${prefix}_${name.replaceAll('-', '_').toUpperCase()},`);
  return [`enum ${tag} {`, ...members, '};'].join('\n');
}

function formatStruct({ name, fields, bytes }: StructLayout): string {
  return [
    `struct ${name} {`,
    ...Object.entries(fields).map(([field, type]) => `  ${formatField(field, type)};`),
    '};',
    `_Static_assert(sizeof(struct ${name}) == ${bytes}, "the simulator expects no padding");`,
  ].join('\n');
}

function formatField(field: string, type: StructFieldType): string {
  const name = field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  if (typeof type !== 'string') return `struct ${type.name} ${name}`;
  // The name goes before an array's brackets.
  return type.replace(/^\w+/, `$& ${name}`);
}

if (process.argv[1]?.endsWith('write-tracer-header.ts')) writeFileSync(TRACER_HEADER, formatTracerHeader());
