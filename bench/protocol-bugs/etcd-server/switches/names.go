package switches

// Sorted. The build of the mutant schemata fills it in.
var names = [...]string{}
