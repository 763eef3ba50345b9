/**
 * Ed25519 keys and signatures of nodes and clients. Keys are generated and distributed at cluster
 * setup.
 */

import {
  createHash,
  createPrivateKey,
  createPublicKey,
  hash,
  type KeyObject,
  sign,
  verify,
} from 'node:crypto';
import type { Signatures } from '../consensus/signatures.ts';

/** One signer's keys, as base64 DER. */
export interface Keys {
  readonly own: string;
  /** Public keys by signer. */
  readonly others: Readonly<Record<string, string>>;
}

/** The PKCS #8 prefix of a 32-byte private key (RFC 8410). */
const privatePrefix = Buffer.from('302e020100300506032b657004220420', 'hex');

const privateKey = (der: Buffer): KeyObject =>
  createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });

/**
 * Derives each signer's keys from the seed, so that tests are reproducible. The keys are only as
 * secret as the seed.
 */
export function createKeys(seed: number, signers: readonly string[]): ReadonlyMap<string, Keys> {
  const own = new Map(
    signers.map((signer) => {
      const bytes = createHash('sha256').update(`dissent ${seed} ${signer}`).digest();
      return [signer, Buffer.concat([privatePrefix, bytes])] as const;
    }),
  );
  const others = Object.fromEntries(
    [...own].map(([signer, der]) => {
      const known = createPublicKey(privateKey(der));
      return [signer, known.export({ format: 'der', type: 'spki' }).toString('base64')];
    }),
  );
  return new Map(
    [...own].map(([signer, der]) => [signer, { own: der.toString('base64'), others }]),
  );
}

/**
 * Verified signatures are cached: certificates repeat earlier messages, and verifying costs about a
 * hundred lookups.
 */
const cacheSize = 16_384;
/** Longer strings are cached by digest. */
const cachedTextMax = 500;

/** A two-generation set that retains the latest entries, at least half its capacity. */
class Recent {
  readonly #capacity: number;
  #new = new Set<string>();
  #old: ReadonlySet<string> = new Set();

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  has(name: string): boolean {
    return this.#new.has(name) || this.#old.has(name);
  }

  add(name: string): void {
    this.#new.add(name);
    if (2 * this.#new.size < this.#capacity) return;
    this.#old = this.#new;
    this.#new = new Set();
  }
}

/** Throws on malformed keys. */
export function signaturesWith({ own, others }: Keys): Signatures {
  const secret = privateKey(Buffer.from(own, 'base64'));
  const known = new Map(
    Object.entries(others).map(([signer, der]) => [
      signer,
      createPublicKey({ key: Buffer.from(der, 'base64'), format: 'der', type: 'spki' }),
    ]),
  );
  const verified = new Recent(cacheSize);
  return {
    sign: (text) => sign(null, Buffer.from(text), secret).toString('base64'),
    isBy(signer, text, signature) {
      const key = known.get(signer);
      if (key === undefined) return false;
      const short = text.length > cachedTextMax ? hash('sha256', text, 'base64') : text;
      const name = `${signature} ${signer} ${text.length} ${short}`;
      if (verified.has(name)) return true;
      const bytes = Buffer.from(signature, 'base64');
      // Require the canonical encoding, because signed text may embed signatures.
      const isValid =
        bytes.toString('base64') === signature && verify(null, Buffer.from(text), key, bytes);
      if (isValid) verified.add(name);
      return isValid;
    },
    digest: (text) => hash('sha256', text, 'base64'),
  };
}
