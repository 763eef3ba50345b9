/** Maps FUSE node IDs to their current paths. Hard links to one file share an ID. */

export const rootInode = 1;

interface Name {
  readonly parent: number;
  readonly name: string;
}

interface Inode {
  readonly id: number;
  /** The inode number in the backing file system. */
  readonly ino: bigint;
  readonly names: Name[];
  readonly children: Map<string, number>;
  /** The kernel's reference count: lookups minus forgets. */
  lookups: number;
}

const newInode = (id: number, ino: bigint): Inode => ({
  id,
  ino,
  names: [],
  children: new Map(),
  lookups: 0,
});

export class Inodes {
  readonly #byId = new Map<number, Inode>();
  readonly #byIno = new Map<bigint, Inode>();
  #lastId = rootInode;

  constructor(rootIno: bigint) {
    this.#add(newInode(rootInode, rootIno));
  }

  /** Relative to the root; undefined for an unlinked inode. */
  path(id: number): string | undefined {
    const parts: string[] = [];
    for (let at = id; at !== rootInode;) {
      const name = this.#byId.get(at)?.names[0];
      if (name === undefined) return undefined;
      parts.push(name.name);
      at = name.parent;
    }
    return parts.toReversed().join('/');
  }

  /** Counts a lookup of this entry, and returns its node ID. */
  lookup(parent: number, name: string, ino: bigint): number {
    const before = this.#child(parent, name);
    if (before !== undefined && before.ino !== ino) this.unlink(parent, name);
    const inode = this.#byIno.get(ino) ?? this.#new(ino);
    if (this.#child(parent, name) !== inode) this.#name(inode, parent, name);
    inode.lookups += 1;
    return inode.id;
  }

  /** The node ID of an entry that has been looked up. */
  idOf(parent: number, name: string): number | undefined {
    return this.#child(parent, name)?.id;
  }

  unlink(parent: number, name: string): void {
    const inode = this.#child(parent, name);
    if (inode === undefined) return;
    this.#byId.get(parent)?.children.delete(name);
    const at = inode.names.findIndex((one) => one.parent === parent && one.name === name);
    inode.names.splice(at, 1);
    this.#drop(inode);
  }

  rename(from: Name, to: Name): void {
    const inode = this.#child(from.parent, from.name);
    this.unlink(to.parent, to.name);
    if (inode === undefined) return;
    this.#name(inode, to.parent, to.name);
    this.unlink(from.parent, from.name);
  }

  /** The last link was removed, so the backing inode number may be reused for another file. */
  retire(id: number): void {
    const inode = this.#byId.get(id);
    if (inode !== undefined && this.#byIno.get(inode.ino) === inode) this.#byIno.delete(inode.ino);
  }

  forget(id: number, lookups: number): void {
    const inode = this.#byId.get(id);
    if (inode === undefined) return;
    inode.lookups -= lookups;
    this.#drop(inode);
  }

  /** Gives all files new IDs, which invalidates everything that the kernel has cached of them. */
  reset(): void {
    const root = this.#byId.get(rootInode) as Inode;
    this.#byId.clear();
    this.#byIno.clear();
    this.#add(newInode(rootInode, root.ino));
  }

  #new(ino: bigint): Inode {
    this.#lastId += 1;
    return this.#add(newInode(this.#lastId, ino));
  }

  #add(inode: Inode): Inode {
    this.#byId.set(inode.id, inode);
    this.#byIno.set(inode.ino, inode);
    return inode;
  }

  #name(inode: Inode, parent: number, name: string): void {
    inode.names.push({ parent, name });
    this.#byId.get(parent)?.children.set(name, inode.id);
  }

  #child(parent: number, name: string): Inode | undefined {
    const id = this.#byId.get(parent)?.children.get(name);
    return id === undefined ? undefined : this.#byId.get(id);
  }

  /**
   * A linked inode keeps its number even if the kernel forgets it, because the crash model may
   * still refer to it.
   */
  #drop(inode: Inode): void {
    if (inode.id === rootInode || inode.lookups > 0 || inode.names.length > 0) return;
    if (this.#byId.get(inode.id) !== inode) return;
    this.#byId.delete(inode.id);
    if (this.#byIno.get(inode.ino) === inode) this.#byIno.delete(inode.ino);
  }
}
