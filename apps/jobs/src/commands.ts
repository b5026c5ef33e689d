import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { addSeatCommands } from './definitions/seat-commands.ts';
import { addSlurmCommands } from './definitions/slurm-commands.ts';

/** Declares the commands that hold seats for other programs. */
export function addJobCommands(commandLine: CommandLine): void {
  addSeatCommands(commandLine);
  addSlurmCommands(commandLine);
}
