/**
 * References to models. Functions cannot be sent to a worker, so it receives a reference and
 * imports the model itself:
 *
 *     { kind: 'shipped', name: 'casRegister', args: [0] }     casRegister(0) of this package
 *     { kind: 'module', url, export: 'bank', args: [5] }      bank(5) of that module
 *     { kind: 'keyed', model: ... }                           keyed(...) of either
 */

import type { Model } from '../model.ts';
import { type Keyed, keyed } from '../models/keyed.ts';
import { type ShippedModels, type ShippedName, shippedModels, shippedNames } from './shipped.ts';

export interface ShippedReference {
  readonly kind: 'shipped';
  readonly name: ShippedName;
  /** Plain data. */
  readonly args?: readonly unknown[];
}

export interface ModuleReference {
  readonly kind: 'module';
  /**
   * Must be absolute, because a worker has another base URL:
   * `new URL('./model.js', import.meta.url)`.
   */
  readonly url: string | { readonly href: string };
  /** The name of an exported model or model factory. Default: `default`. */
  readonly export?: string;
  /** The factory's arguments, as plain data. */
  readonly args?: readonly unknown[];
}

export interface KeyedReference {
  readonly kind: 'keyed';
  readonly model: ShippedReference | ModuleReference;
}

/**
 * A reference is untyped: the caller must ensure that the model fits the history's inputs and
 * outputs.
 */
export type ModelReference = ShippedReference | ModuleReference | KeyedReference;

export type AnyModel = Model<unknown, unknown, unknown>;

/** A reference to a model of this package: `shipped('casRegister', 0)`. */
export const shipped = <Name extends ShippedName>(
  name: Name,
  ...args: Parameters<ShippedModels[Name]>
): ShippedReference => ({ kind: 'shipped', name, args });

const isFunction = (value: unknown): value is (...args: readonly unknown[]) => unknown =>
  typeof value === 'function';

const get = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;

const isModel = (value: unknown): value is AnyModel =>
  isFunction(get(value, 'init')) && isFunction(get(value, 'step'));

/** Throws for an invalid reference, which an untyped caller can pass. */
function refuse(reference: unknown): never {
  const isCode = isFunction(reference) || isModel(reference);
  throw new TypeError(
    isCode
      ? 'a model itself cannot be sent to another thread, because it is code. Export it from a module and give ' +
          "{ kind: 'module', url: new URL('./model.js', import.meta.url), export: 'name' }, or name one of this package: " +
          "{ kind: 'shipped', name: 'casRegister', args: [0] }. `check` takes models as they are"
      : `the model is given as ${JSON.stringify(reference) ?? String(reference)}. Allowed: { kind: 'shipped', name, args }, ` +
          "{ kind: 'module', url, export, args }, { kind: 'keyed', model }",
  );
}

function fromShipped({ name, args = [] }: ShippedReference): AnyModel {
  if (!Object.hasOwn(shippedModels, name)) {
    throw new TypeError(`there is no model ${name} here. Allowed: ${shippedNames.join(', ')}`);
  }
  const made: unknown = Reflect.apply(shippedModels[name], undefined, [...args]);
  return isModel(made) ? made : refuse(made);
}

function absolute(url: ModuleReference['url']): string {
  const href = typeof url === 'string' ? url : url.href;
  if (!URL.canParse(href)) {
    throw new TypeError(
      `the url of the model is ${JSON.stringify(href)}, and a thread does not know what that is relative to. ` +
        "Give new URL('./model.js', import.meta.url), or import.meta.resolve('package') for a package",
    );
  }
  return href;
}

async function fromModule({
  url,
  export: name = 'default',
  args = [],
}: ModuleReference): Promise<AnyModel> {
  const where = absolute(url);
  const all: unknown = await import(where);
  const found = get(all, name);
  const model = isFunction(found) ? Reflect.apply(found, undefined, [...args]) : found;
  if (isModel(model)) return model;
  const names = Object.keys(Object(all)).join(', ') || 'nothing';
  throw new TypeError(
    `${where}: its export ${name} is no model and makes none. A model has the functions init and step; exported are: ${names}`,
  );
}

/** Converts a reference to cloneable data. Throws TypeError if it is invalid. */
export function sendable(reference: ModelReference): ModelReference {
  switch (get(reference, 'kind')) {
    case 'keyed':
    case 'shipped':
    case 'module':
      break;
    default:
      refuse(reference);
  }
  if (reference.kind === 'keyed') {
    const inner = sendable(reference.model);
    return inner.kind === 'keyed' ? refuse(reference) : { kind: 'keyed', model: inner };
  }
  return reference.kind === 'module' ? { ...reference, url: absolute(reference.url) } : reference;
}

/**
 * Loads the model. Throws TypeError if the reference does not lead to one, and propagates import
 * errors.
 */
export async function resolveModel(reference: ModelReference): Promise<AnyModel> {
  switch (reference.kind) {
    case 'shipped':
      return fromShipped(reference);
    case 'module':
      return fromModule(reference);
    case 'keyed': {
      const model = keyed(await resolveModel(reference.model));
      return withoutTypes(model);
    }
  }
}

const withoutTypes = (model: Model<unknown, Keyed<unknown>, unknown>): AnyModel => {
  const all: unknown = model;
  return isModel(all) ? all : refuse(all);
};
