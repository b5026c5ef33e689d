import { readFileSync } from 'node:fs';
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type PolicyDocument, sha256Hex } from '@lic/core';
import { policyDocuments } from '../records/policy-of.ts';
import { format, jsonIn, writeCacheFile } from './summary-file.ts';

/** A shorter policy is parsed about as fast as a file is read. */
export const storedPolicyCharsMin = 20_000;
/** Of more stored policies, those that were written first are deleted. */
export const storedPoliciesMax = 8;

const prefix = 'policy-';

/** Keeps large policies as JSON beside the summaries, because a new process would need seconds to parse their YAML. */
export class StoredPolicies {
  readonly #folder: string;
  readonly #mayWrite: boolean;

  constructor(folder: string, mayWrite: boolean) {
    this.#folder = folder;
    this.#mayWrite = mayWrite;
  }

  /** Prepares a policy for `policyOf`. */
  async load(text: string | undefined): Promise<void> {
    if (text === undefined || text.length < storedPolicyCharsMin) return;
    const path = join(this.#folder, `${prefix}${format}-${sha256Hex(text)}`);
    const isInMemory = policyDocuments.has(text);
    if (isInMemory && (await stat(path).catch(() => undefined)) !== undefined) return;
    const stored = documentIn(path);
    if (stored !== undefined) return policyDocuments.set(text, stored);
    const document = policyDocuments.of(text);
    if (document === undefined || !this.#mayWrite) return;
    if (await writeCacheFile(path, gzipSync(JSON.stringify(document), { level: 1 })))
      await this.keepNewest(storedPoliciesMax);
  }

  async keepNewest(count: number): Promise<void> {
    const names = (await readdir(this.#folder).catch(() => [])).filter((name) => name.startsWith(prefix));
    const files = await Promise.all(
      names.map(async (name) => {
        const path = join(this.#folder, name);
        return { path, writtenMs: (await stat(path).catch(() => undefined))?.mtimeMs ?? 0 };
      }),
    );
    for (const { path } of files.sort((a, b) => b.writtenMs - a.writtenMs).slice(count))
      await rm(path, { force: true }).catch(() => {});
  }
}

/** Undefined if the file is missing or damaged. */
function documentIn(path: string): PolicyDocument | undefined {
  try {
    return jsonIn<PolicyDocument>(gunzipSync(readFileSync(path)));
  } catch {
    return undefined;
  }
}
