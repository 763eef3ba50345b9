/** Fast access to long histories, which are stored in columns. */

export {
  invocationCounts,
  isMadeOnDemand,
  type ListSource,
  remarksIn,
  sourceOf,
} from 'porcupine-ts/history/long';
