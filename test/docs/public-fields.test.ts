/**
 * The next release promises every field of the exported types. So a field that the last one lacked
 * must be in the manual, or else be left out of the exported type.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  type Project,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
} from 'typescript/unstable/sync';
import { apiReferenceOf, openProject } from '../../tools/docs/api.ts';
import { regenerated } from '../../tools/docs/pages.ts';

/** The page of each field that is new since `surface.txt`. */
const documented: Readonly<Record<string, string>> = {
  batch: 'formats.md',
  episode: 'formats.md',
  erase: 'write-a-fault.md',
  explored: 'hunt-reference.md',
  files: 'histories.md',
  independentFaults: 'formats.md',
  indeterminate: 'own-clients.md',
  inferred: 'formats.md',
  programDigest: 'hunt.md',
  refuted: 'formats.md',
  replace: 'adapter-reference.md',
  replayed: 'nightly.md',
  runs: 'histories.md',
  stableLeader: 'liveness.md',
  saturated: 'compare.md',
  values: 'adapter-reference.md',
};

const { exports } = JSON.parse(readFileSync('package.json', 'utf8'));

/** The released fields by their owner, such as `dissent runTest().results`. */
function releasedFields(): Map<string, Set<string>> {
  const lines = readFileSync('test/released/surface.txt', 'utf8').replaceAll('?', '');
  const owners = new Map<string, Set<string>>();
  for (const [, entry, path, field] of lines.matchAll(
    /^(?:takes|gives) (dissent\S*) (.*)[. ]([\w-]+)$/gm,
  )) {
    const owner = `${entry} ${path.replace(' ', '.')}`;
    owners.set(owner, (owners.get(owner) ?? new Set()).add(field));
  }
  return owners;
}

const objectsIn = (type: Type | undefined): readonly Type[] => {
  if (type?.isUnionType()) return type.getTypes().flatMap(objectsIn);
  return type && type.flags & (TypeFlags.Object | TypeFlags.Intersection) ? [type] : [];
};

/** `step` is `.field`, `[]`, `()` for the result, or `(1)` for the first argument. */
function follow({ checker }: Project, type: Type, step: string): Type | undefined {
  const inner = (one: Type) =>
    one.isTypeReference() ? checker.getTypeArguments(one)[0] : undefined;
  if (step === '[]') return inner(type);
  if (step === '.*') return checker.getIndexInfosOfType(type)[0]?.valueType;
  if (step.startsWith('.')) {
    const field = checker.getPropertyOfType(type, step.slice(1));
    return field && checker.getTypeOfSymbol(field);
  }
  const call = [SignatureKind.Call, SignatureKind.Construct]
    .flatMap((kind) => checker.getSignaturesOfType(type, kind))
    .at(-1);
  if (step !== '()') return call && checker.getParameterType(call, Number(step[1]) - 1);
  const result = call && checker.getReturnTypeOfSignature(call);
  return result?.getSymbol()?.name === 'Promise' ? inner(result) : result;
}

function fieldsOf(project: Project, owner: string): readonly string[] {
  const { checker, program } = project;
  const [, subpath, name, path] = /^dissent(\S*) (\w+)(.*)/.exec(owner);
  const source = program.getSourceFile(resolve(exports[`.${subpath}`]));
  const found = checker.getMemberInModuleExports(checker.getSymbolAtLocation(source), name);
  const symbol = found.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(found) : found;
  let types = objectsIn(
    path.startsWith('(')
      ? checker.getTypeOfSymbol(symbol)
      : checker.getDeclaredTypeOfSymbol(symbol),
  );
  for (const step of path.match(/\.[^.([]+|\[\]|\(\d?\)/g) ?? [])
    types = types.flatMap((type) => objectsIn(follow(project, type, step)));
  return types
    .flatMap((type) => checker.getPropertiesOfType(type))
    .filter(({ declarations }) => !declarations.some((one) => one.path.endsWith('.d.ts')))
    .map((field) => field.name)
    .filter((field) => /^[a-z]/i.test(field));
}

describe('the exported types', () => {
  const opened = new DisposableStack();
  let project: Project;
  before(() => {
    ({ project } = opened.use(openProject()));
  });
  after(() => opened.dispose());

  it('are current in docs/api.md', async () => {
    const page = await regenerated('docs/api.md', () => apiReferenceOf(project));
    assert.ok(page === readFileSync('docs/api.md', 'utf8'), 'run `npm run docs`');
  });

  it('have only fields that are released or documented', () => {
    const added = [...releasedFields()].flatMap(([owner, released]) =>
      fieldsOf(project, owner).flatMap((field) => (released.has(field) ? [] : { owner, field })),
    );
    const accidental = added.filter(({ field }) => !(field in documented));
    assert.deepEqual([...new Set(accidental.map(({ owner, field }) => `${owner}.${field}`))], []);
    for (const [field, page] of Object.entries(documented)) {
      assert.ok(
        added.some((one) => one.field === field),
        `${field} is not new`,
      );
      assert.ok(readFileSync(`docs/${page}`, 'utf8').includes(`\`${field}\``), `${page}: ${field}`);
    }
  });
});
