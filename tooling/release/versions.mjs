import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/process.mjs';

const [firstSection = ''] = readFileSync(join(root, 'docs/reference/versions.md'), 'utf8').split('\n## ');
const [header = [], , ...rows] = firstSection
  .split('\n')
  .filter((line) => line.startsWith('|'))
  .map((line) => line.split(/ ?\| ?/).slice(1, -1));

/** The rows of docs/reference/versions.md, oldest first. The last row has no commit: it describes the working tree. */
export const versions = rows.map((cells) => ({
  version: cells[0] ?? '',
  commit: /^`([0-9a-f]+)`$/.exec(cells[1] ?? '')?.[1],
  formats: Object.fromEntries(header.map((column, index) => [column, cells[index]]).slice(2)),
}));

/** The newest version that has a commit. */
export const lastRelease = () => {
  const { version = '', commit = '' } = versions.findLast((row) => row.commit !== undefined) ?? {};
  return { version, commit };
};

/** The reason for skipping a test of that commit. Empty if this clone has it. @param {string} commit */
export const missingCommit = (commit) =>
  spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status === 0
    ? ''
    : `needs the git history with ${commit}: git fetch --unshallow`;
