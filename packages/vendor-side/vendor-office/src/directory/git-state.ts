import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

/** What git keeps in its directory during a merge, a rebase, `git am`, a cherry-pick or a revert. */
const operationMarks = ['MERGE_HEAD', 'rebase-merge', 'rebase-apply', 'CHERRY_PICK_HEAD', 'REVERT_HEAD', 'sequencer'];

/** Whether a directory is in a working tree of git. */
export function isInGit(path: string): boolean {
  return gitDirectoryOf(path) !== undefined;
}

/** The path that shows that git is in the middle of an operation in this directory's working tree, if it is. */
export function unfinishedGitOperation(path: string): string | undefined {
  const git = gitDirectoryOf(path);
  return git && operationMarks.map((mark) => join(git, mark)).find((mark) => existsSync(mark));
}

function gitDirectoryOf(path: string): string | undefined {
  if (!existsSync(path)) return undefined;
  let tree = realpathSync.native(path);
  for (; !existsSync(join(tree, '.git')); tree = dirname(tree)) if (tree === dirname(tree)) return undefined;
  const git = join(tree, '.git');
  // In a linked worktree or a submodule, `.git` is a file that names the directory.
  return statSync(git).isFile() ? resolve(tree, readFileSync(git, 'utf8').replace('gitdir:', '').trim()) : git;
}
