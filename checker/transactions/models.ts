/**
 * The registry's entries for histories of transactions. They are judged as a whole, as in Elle, not by stepping a state
 * machine. `conventions` shows users the operations, `expectedForm` validates an answer, and `recognises` detects the
 * model from a history. Among the traits, `holds` is the type of a key's contents, and `readBack` the form in which
 * reads show writes.
 */

import { TOTAL_ORDER_TRAITS } from '../models/traits.ts';
import { createPerKeyJudge, type WholeModel } from '../models/whole/whole-model.ts';
import { checkListTransactionForm, checkTransactionForm } from './answer-form.ts';
import { findLongFork } from './long-fork.ts';
import { isListAppend, isRwRegister, judgeTransactions } from './transactions.ts';

export const TRANSACTION_MODELS: readonly WholeModel[] = [
  {
    name: 'list-append',
    synonym: 'txn-list-append',
    summary: 'transactions that append to lists and read them; reports which isolation levels hold',
    conventions: 'txn [["append", x, 1], ["r", x, null]] → the same list with the values read in place of null',
    traits: { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: 'list' },
    reads: 'everything',
    expectedForm: checkListTransactionForm,
    acceptedOptions: ['isolation'],
    recognises: isListAppend,
    listsEveryKind: true,
    judge: judgeTransactions,
  },
  {
    name: 'rw-register',
    synonym: 'txn-rw-register',
    summary:
      'transactions that read and write registers, with unique values per register; reports which isolation levels hold',
    conventions: 'txn [["w", x, 1], ["r", x, null]] → the same list with the values read in place of null',
    traits: { ...TOTAL_ORDER_TRAITS, holds: 'value', readBack: 'value' },
    reads: 'everything',
    expectedForm: checkTransactionForm,
    acceptedOptions: ['isolation', 'initial'],
    recognises: isRwRegister,
    listsEveryKind: true,
    judge: judgeTransactions,
  },
  {
    name: 'multi-register',
    summary: 'transactions on registers, expected to be strictly serializable; values need not be unique',
    conventions: 'txn [["r", x, null], ["w", y, 2]] → the same list with the values read in place of null',
    traits: { ...TOTAL_ORDER_TRAITS, holds: 'value', readBack: 'value' },
    reads: 'everything',
    expectedForm: checkTransactionForm,
    acceptedOptions: ['isolation', 'initial'],
    listsEveryKind: true,
    judge: judgeTransactions,
  },
  {
    name: 'long-fork',
    blindSpot: 'which value a read returned, unless an isolation level is expected',
    summary:
      'registers that are written once: no two readers see two writes in opposite orders; with --expect, the same as rw-register',
    conventions: 'txn [["w", x, 1]], txn [["r", x, null], ["r", y, null]] → the same list with the values read',
    traits: { ...TOTAL_ORDER_TRAITS, holds: 'value', readBack: 'value' },
    reads: 'everything',
    expectedForm: checkTransactionForm,
    acceptedOptions: ['isolation'],
    listsEveryKind: true,
    judge: (operations, options) =>
      (options.expect === undefined ? createPerKeyJudge(['txn'], findLongFork) : judgeTransactions)(
        operations,
        options,
      ),
  },
];
