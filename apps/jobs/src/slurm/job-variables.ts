import { usageError } from '@lic/common/src/system/usage-error.ts';

/** The environment that Slurm gives to a prolog. */
export type JobVariables = Readonly<Record<string, string | undefined>>;

/** A variable that Slurm sets for its hooks. Throws a usage error if it is missing. */
export function jobVariable(name: string, variables: JobVariables = process.env): string {
  const value = variables[name];
  if (value === undefined || value === '') throw usageError(`${name} is not set. This command must be run by Slurm.`);
  return value;
}
