import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { optionSet } from '@lic/common/src/command-line/options.ts';

const withConfig = optionSet((command) =>
  command.option(
    '-c, --config <file>',
    'the configuration file that lists the vendors and their servers',
    '/etc/lic/slurm.yaml',
  ),
);

const withMunge = optionSet((command) =>
  command.option('--munge-socket <path>', 'the path of the munged socket, if it differs from the MUNGE default'),
);

/** Declares the hooks and the loop for Slurm. */
export function addSlurmCommands({ addCommand, runs }: CommandLine): void {
  const load = () => import('../cli/slurm.ts');
  const slurm = addCommand('slurm', 'book seats for Slurm jobs before the jobs start');
  withConfig(slurm.command('loop'))
    .description("hold the seats booked for running jobs, and keep Slurm's license counts up to date")
    .action(runs(load, 'loop'));
  withMunge(withConfig(slurm.command('prolog')))
    .description("for PrologSlurmctld: wait until the job's seats are booked (exit code 1 if they could not be booked)")
    .action(runs(load, 'prolog'));
  withMunge(slurm.command('task-prolog'))
    .description("for TaskProlog: set LIC_BOOKING in the task's environment")
    .action(runs(() => import('../cli/slurm-task.ts'), 'taskProlog'));
  withConfig(slurm.command('epilog'))
    .description("for EpilogSlurmctld: release the job's seats")
    .action(runs(load, 'epilog'));
}
