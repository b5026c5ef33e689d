import type { Grant } from '@lic/client';
import { inWords, licenseFeatureSchema, schemaProblems } from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';
import * as z from 'zod';
import type { TestFeature, TestServer } from './test-server.ts';

const featuresSchema = z.array(licenseFeatureSchema.partial().extend({ name: licenseFeatureSchema.shape.name })).min(1);

/** Checks the features of terms, where `version` and `count` may be missing. Throws `INVALID_ARGUMENT`. */
export function checkFeatures(value: unknown): readonly TestFeature[] {
  const parsed = featuresSchema.safeParse(value, inWords);
  if (parsed.success) return parsed.data;
  throw invalid(`These are not valid license features:\n  ${schemaProblems(parsed.error).join('\n  ')}`);
}

/** Reads words such as `compare`, `compare=5` and `compare=uncounted`. Throws `INVALID_ARGUMENT`. */
export function parseFeatures(words: readonly string[]): readonly TestFeature[] {
  return words.map((word) => {
    const [, name, count = '1'] = /^([^=]+)(?:=([1-9]\d*|uncounted))?$/.exec(word) ?? [];
    if (name === undefined) throw invalid(`"${word}" is not a feature. Use NAME or NAME=COUNT.`);
    return { name, count: count === 'uncounted' ? count : Number(count) };
  });
}

/** Lets a test in any language control a test server, with one line of text for each call. */
export class RemoteControl {
  readonly #server: TestServer;
  readonly #occupied: Grant[] = [];

  constructor(server: TestServer) {
    this.#server = server;
  }

  /** Carries out a line such as `revoke compare needed elsewhere`, and resolves to the answer's fields. */
  async carryOut(line: string): Promise<object> {
    const [, command = '', rest = ''] = /^(\S*)\s*(.*)$/s.exec(line.trim()) ?? [];
    if (command === 'grants') return { grants: this.#grants() };
    if (command === 'occupy') return { count: await this.#occupy(rest) };
    await this.#change(command, rest);
    return {};
  }

  #change(command: string, rest: string): Promise<void> {
    switch (command) {
      case 'release':
        return this.#release(rest);
      case 'deny':
      case 'allow':
      case 'expire':
        return this.#server[command](rest);
      case 'revoke': {
        const [, feature = '', reason] = /^(\S+)(?:\s+(.+))?$/s.exec(rest) ?? [];
        return this.#server.revoke(feature, reason);
      }
      case 'reload':
        return this.#server.reload(
          rest.startsWith('[') ? checkFeatures(parseList(rest)) : parseFeatures(rest.split(/\s+/)),
        );
      case 'kill':
      case 'restart':
        return this.#server[command]();
      default:
        throw invalid(`Unknown command "${command}". Available commands: ${commands}.`);
    }
  }

  #grants(): readonly object[] {
    return this.#server.grants().map(({ id, feature, version, count, user, host, state }) => ({
      id,
      feature,
      version,
      count,
      user,
      host,
      state,
    }));
  }

  async #occupy(feature: string): Promise<number> {
    const grant = await this.#server.occupy(feature);
    this.#occupied.push(grant);
    return grant.count;
  }

  async #release(feature: string): Promise<void> {
    const held = this.#occupied.filter((grant) => grant.feature === feature && grant.ended === undefined);
    if (held.length === 0)
      throw invalid(`Nothing to release: no seats for "${feature}" were checked out with \`occupy\`.`);
    await Promise.all(held.map((grant) => grant.checkin()));
  }
}

const commands = 'grants, occupy, release, deny, allow, revoke, expire, reload, kill, restart and stop';

function parseList(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw invalid(`The list of features is not JSON: ${errorMessage(error)}`);
  }
}

function invalid(message: string): LicError {
  return new LicError('INVALID_ARGUMENT', message);
}
