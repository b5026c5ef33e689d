import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from './artifacts.ts';

const lastStage =
  readFileSync(join(repository, 'Dockerfile'), 'utf8')
    .replaceAll('\\\n', '')
    .split(/^FROM /m)
    .at(-1) ?? '';

/** The arguments of each instruction of this name in the last stage of the Dockerfile. */
export const instructions = (name: string): string[] =>
  [...lastStage.matchAll(new RegExp(`^${name} (.+)$`, 'gm'))].map(([, rest = '']) => rest);
