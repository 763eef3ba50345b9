/** Fast access to long histories, which are stored in columns. */

export { invocationCounts, type ListSource, remarksIn, sourceOf } from 'porcupine-ts/history/long';
