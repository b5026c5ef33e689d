import type { Command, InferCommandArguments } from '@commander-js/extra-typings';
import type { AdminRequest } from '@lic/protocol';
import type { AdminOptions } from '../remote/admin.ts';

/** Fails to match, and names the options in the compiler's message, unless both sides have the same ones. */
type SameKeys<Declared, Accepted> = [keyof Declared, keyof Accepted] extends [keyof Accepted, keyof Declared]
  ? unknown
  : { onlyInCommand: Exclude<keyof Declared, keyof Accepted>; onlyInAction: Exclude<keyof Accepted, keyof Declared> };

/**
 * Compares the options in what Commander passes (arguments, options, command) with those in an action's parameters.
 * Assignability alone would miss a renamed optional option.
 */
type SameOptions<Given, Taken extends unknown[]> = Given extends [...infer Args, infer Declared, unknown]
  ? SameKeys<Declared, Taken[Args['length']]>
  : never;

/** The functions that declare commands. */
export interface CommandLine {
  /** Adds a command of `lic`. Also list it in the help's `command-groups.ts`, in `apps/command`. */
  readonly addCommand: <Usage extends string>(
    usage: Usage,
    description: string,
  ) => Command<[...InferCommandArguments<Usage>]>;
  /** Adds a command that only `lic` itself starts. The help omits it. */
  readonly addHiddenCommand: (name: string) => Command;
  /**
   * Builds the action of a command from the exported function `name`, which receives the arguments and exactly the
   * declared options, and resolves to the exit code. Its module is loaded only when the command runs, since `lic run`
   * may start thousands of times a minute.
   */
  readonly runs: <
    Given extends unknown[],
    Name extends string,
    Module extends Record<Name, (...args: Given) => Promise<number>>,
  >(
    load: () => Promise<Module>,
    name: Name & NoInfer<SameOptions<Given, Parameters<Module[Name]>>>,
  ) => (...args: Given) => Promise<void>;
  /** The whole action of a command that only sends an administrative request, and prints the answer's message. */
  readonly send: (request: AdminRequest, options: AdminOptions) => Promise<void>;
}

/** Declares commands on `program`. `setExitCode` receives the exit code of the command that ran. */
export function commandLineOf(program: Command, setExitCode: (code: number) => void): CommandLine {
  return {
    addCommand: (usage, description) => program.command(usage).description(description).exitOverride(),
    addHiddenCommand: (name) => program.command(name, { hidden: true }).exitOverride(),
    runs:
      (load, name) =>
      async (...args) =>
        setExitCode(await (await load())[name](...args)),
    async send(request, options) {
      const { admin } = await import('../remote/admin.ts');
      setExitCode(await admin(request, options));
    },
  };
}
