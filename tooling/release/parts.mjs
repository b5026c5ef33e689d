// A release leaves out the parts whose tools are not installed, and says so.
import { spawnSync } from 'node:child_process';

/** Empty if the command is installed, and otherwise what is needed. @param {string} command */
export const missingTool = (command, title = command) =>
  spawnSync(command, ['--version'], { stdio: 'ignore' }).status === 0 ? '' : `needs ${title}`;

/**
 * @typedef {object} Part
 * @property {string} name
 * @property {string} [missing] Why it can't be made here. Empty if it can.
 * @property {(directory: string) => string[] | Promise<string[]>} [make] Returns the paths that it has written. Absent
 * if another part writes them.
 */

/** Makes the parts in their order. @param {string} directory @param {readonly Part[]} parts */
export const makeParts = async (directory, parts) => {
  /** @type {string[]} */
  const paths = [];
  /** @type {string[]} */
  const lacking = [];
  for (const { name, missing = '', make } of parts) {
    if (missing !== '') lacking.push(`  - ${name}: ${missing}`);
    else if (make !== undefined) {
      console.log(`Making ${name}`);
      paths.push(...(await make(directory)));
    }
  }
  const warning = lacking.length === 0 ? undefined : `This release is INCOMPLETE. It lacks:\n${lacking.join('\n')}`;
  return { paths, warning };
};
