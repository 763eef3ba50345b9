/** The categories of protocol events in reports. */

export type MarkKind =
  'role' | 'vote' | 'log' | 'disk' | 'commit' | 'apply' | 'read' | 'reply' | 'other';
