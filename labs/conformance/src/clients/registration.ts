import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute } from 'node:path';
import { sha256Hex } from '@lic/core';
import { errorMessage, LicError } from '@lic/interfaces';
import { needs, updatedOnce } from '@lic/support/built-once';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import * as z from 'zod';
import type { ClientUnderTest, DriverCommand } from './client-under-test.ts';

const argv = z.array(z.string()).min(1);
const registrationSchema = z.strictObject({
  name: z.string().min(1),
  needs: z.array(z.string()).default([]),
  build: z.array(argv).default([]),
  driver: argv,
});

/** The clients in `clients/` that have a `conformance.json`. */
export function registeredClients(): readonly ClientUnderTest[] {
  return readdirSync(inRepository('clients'))
    .map((name) => inRepository(`clients/${name}/conformance.json`))
    .filter((path) => existsSync(path))
    .map((path) => readRegistration(path, [dirname(path)]));
}

/**
 * The client that the file at this absolute path describes. Throws `INVALID_ARGUMENT`.
 *
 * @param sources The client's directories in this repository. With them, test files that run simultaneously share one
 *   build.
 */
export function readRegistration(path: string, sources?: readonly string[]): ClientUnderTest {
  const registration = parse(path);
  const directory = dirname(path);
  const id = basename(directory);
  const out = inRepository(`node_modules/.cache/lic-conformance/${id}-${sha256Hex(path).slice(0, 8)}`);
  const expand = (words: readonly string[]) => words.map((word) => word.replaceAll('{out}', out));
  const absent = registration.needs.filter((one) => (isAbsolute(one) ? !existsSync(one) : needs(one) !== ''));
  const runSteps = async (): Promise<void> => {
    mkdirSync(out, { recursive: true });
    for (const step of registration.build) await outputOf(expand(step), directory);
  };
  const build = async (): Promise<DriverCommand> => {
    await (sources === undefined ? runSteps() : updatedOnce(out, sources, runSteps));
    return { argv: expand(registration.driver), directory };
  };
  let built: Promise<DriverCommand> | undefined;
  return {
    id,
    name: registration.name,
    missing: absent.length === 0 ? '' : `needs ${absent.join(', ')}`,
    build() {
      built ??= build();
      return built;
    },
  };
}

function parse(path: string): z.infer<typeof registrationSchema> {
  try {
    return registrationSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error) : errorMessage(error);
    throw new LicError('INVALID_ARGUMENT', `${path} does not register a client:\n${why}`);
  }
}
