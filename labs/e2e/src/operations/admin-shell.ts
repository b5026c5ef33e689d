import { licCommand } from '@lic/support/lic-process';
import { outputOf } from '@lic/support/shell';

/** Runs a command line, and resolves to its standard output. Rejects if it fails. */
export type Shell = (line: string) => Promise<string>;

/** A shell whose `lic` reaches the servers of a triad's directory as their administrator. `enter`: the prefix of a host in a lab. */
export function adminShell(triadPath: string, enter: readonly string[] = []): Shell {
  const profile = `lic() { '${licCommand.join("' '")}' "$1" --dir '${triadPath}' "\${@:2}"; }; export LIC_BORROWS='${triadPath}/borrows'`;
  return (line) => outputOf([...enter, 'bash', '-ec', `${profile}\n${line}`]);
}
