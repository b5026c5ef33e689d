// `pnpm changeset`. Changesets knows neither the root package nor the clients' sources, so `version` and `publish` are
// ours. It runs the other commands itself.
import { parseArgs } from 'node:util';
import { attach, StepError } from '../workspace/process.mjs';

/** @param {string[]} args @returns {import('./publish.mjs').PublishOptions} */
const publishOptionsOf = (args) => {
  try {
    return parseArgs({ args, options: { tag: { type: 'string' }, otp: { type: 'string' } } }).values;
  } catch {
    throw new StepError('Usage: pnpm changeset publish [--tag DIST_TAG] [--otp CODE]');
  }
};

/** Resolves to the exit code. @param {readonly string[]} args */
export const changeset = async (args) => {
  const [command, ...options] = args;
  switch (command) {
    case 'version':
      if (options.length > 0) throw new StepError('Usage: pnpm changeset version');
      await (await import('./commands.mjs')).bump();
      return 0;
    case 'publish':
      await (await import('./publish.mjs')).publish(publishOptionsOf(options));
      return 0;
    case 'tag':
      throw new StepError('A release has one tag for all packages.\n  Hint: `pnpm changeset publish` creates it.');
    case 'pre':
      throw new StepError('Prereleases are not supported.\n  Hint: `npm run pack` makes packages to try out.');
    default:
      return attach('changeset', args);
  }
};
