/**
 * The translation of histories into the terms of each model, shared with Dissent's checkers. Not a
 * stable entry point.
 */

export { collectionSubjects } from './collections.ts';
export { kvSubject } from './kv.ts';
export { isRecord, multiRegisterSubject, registerSubject, transactionStep } from './registers.ts';
export { isOk, learnt, noSuchOperation, type Subject, type Translated } from './subject.ts';
