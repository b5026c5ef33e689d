import { execFileAsync, spawnSync } from './children.ts';

export const hasGit = spawnSync('git', ['--version']).status === 0;

/** Runs git in a test's directory, without the settings of the user or the machine, and returns its output. */
export async function git(directory: string, ...args: string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], HOME: directory, GIT_CONFIG_NOSYSTEM: '1' };
  const identity = ['-c', 'user.name=clerk', '-c', 'user.email=clerk@example.com'];
  return (await execFileAsync('git', [...identity, ...args], { cwd: directory, env })).stdout;
}

/** Commits all files of a test's directory. */
export async function commitAll(directory: string): Promise<void> {
  await git(directory, 'add', '--all');
  await git(directory, 'commit', '--message', 'Issue');
}
