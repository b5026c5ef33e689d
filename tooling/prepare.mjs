// npm runs this when it installs the repository from git, or packs it. It also runs when the checkout's dependencies are installed, and
// when npx links the checkout's command: then nothing is to be built.
const { npm_command: command, npm_config_user_agent: agent = '' } = process.env;

if (command !== 'exec' && !agent.startsWith('pnpm/')) {
  // They describe the installation that this is a part of, and would misdirect that of the build tools.
  for (const name of ['global', 'location', 'prefix', 'omit', 'production', 'force', 'dry_run'])
    delete process.env[`npm_config_${name}`];
  delete process.env.NODE_ENV;
  process.argv[2] = 'prepare';
  await import('./run.mjs');
}
