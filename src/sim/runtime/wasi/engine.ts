/**
 * Types for the part of the WebAssembly API that the runtime uses. TypeScript declares it only for
 * browsers.
 */

export interface Engine {
  readonly Module: { new (bytes: object): object } & {
    imports(module: object): { module: string; name: string }[];
  };
  readonly Instance: new (
    module: object,
    imports: object,
  ) => { readonly exports: { memory: { buffer: ArrayBuffer }; _start: () => void } };
  /** JavaScript Promise Integration. */
  readonly Suspending: new (
    call: (...args: never[]) => unknown,
  ) => object;
  promising(call: () => void): () => Promise<void>;
}

export const WebAssembly = Reflect.get(globalThis, 'WebAssembly') as Engine;
