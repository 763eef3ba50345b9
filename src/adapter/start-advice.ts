/** Recognizes common mistakes in `command` from what a node printed before it exited. */

const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /No module named /,
    "install the project's dependencies, with any extras, in a virtual environment, and begin `command` with its interpreter. For a module of your own, set PYTHONPATH in `env`",
  ],
  [
    /UnsupportedClassVersionError/,
    'begin `command` with the path of `java` in the JDK that compiled the classes, and pass --enable-preview if they need it',
  ],
  [
    /Could not find or load main class|NoClassDefFoundError: \S+\//,
    'compare the class path and the main class in `command` with what `build` writes',
  ],
  [/^[ \t]*usage(?::| of )/im, 'compare the arguments in `command` with that usage message'],
  [
    /exit(?:ed with)? code 0\b/,
    '`command` must run the server in the foreground; this one finished, or became a daemon',
  ],
];

/** `failure`: the message of a failed start, with the end of the node's log. */
export const startAdvice = (failure: string): string | undefined =>
  remedies.find(([symptom]) => symptom.test(failure))?.[1];
