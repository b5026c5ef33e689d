import { builtInSchemes } from '@lic/common/src/config/address.ts';
import type { CheckedPlugIns } from '@lic/common/src/system/plug-ins.ts';
import { LicError, silentLogger, type TransportFactory } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { schemeOf } from '@lic/runtime/internal/addresses';
import type { PlugIns } from './plug-ins.ts';

const builtInKinds = ['raft', 'etcd'];

const invalid = (problem: string): LicError => new LicError('OPTION_INVALID', `options of main: ${problem}`);
const isRecord = (value: unknown): boolean => typeof value === 'object' && value !== null && !Array.isArray(value);

/** Checks the argument of `main`, which may be anything in plain JavaScript. Throws `OPTION_INVALID`. */
export function checkPlugIns(given: PlugIns): CheckedPlugIns {
  if (!isRecord(given)) throw invalid('expected { transports, engines }');
  const { transports = [], engines = {}, ...others } = given;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw invalid(`${unknown}: unknown option; expected transports or engines`);
  checkEngines(engines);
  return { transports, engines, schemes: schemesOf(transports) };
}

function checkEngines(engines: CheckedPlugIns['engines']): void {
  if (!isRecord(engines)) throw invalid('engines: expected an object with a function for each kind');
  for (const [kind, engine] of Object.entries(engines)) {
    if (builtInKinds.includes(kind)) throw invalid(`engines.${kind}: this kind is built in; choose another name`);
    if (typeof engine !== 'function') throw invalid(`engines.${kind}: expected a function that takes the settings`);
  }
}

function schemesOf(transports: readonly TransportFactory[]): readonly string[] {
  if (!Array.isArray(transports)) throw invalid('transports: expected a list such as [unix()]');
  const schemes = transports.flatMap(servedBy);
  for (const [at, scheme] of schemes.entries()) {
    if (schemeOf(`${scheme}://`) !== scheme)
      throw invalid(
        `transports: "${scheme}" is not a scheme; expected lower-case letters, digits, "+", "-" and ".", with a letter first`,
      );
    if (builtInSchemes.includes(scheme))
      throw invalid(`transports: ${scheme}:// is built in; pass only other transports`);
    if (schemes.indexOf(scheme) !== at) throw invalid(`transports: two transports handle ${scheme}://`);
  }
  return schemes;
}

function servedBy(factory: TransportFactory, at: number): readonly string[] {
  const transport = typeof factory === 'function' ? factory({ runtime, logger: silentLogger }) : undefined;
  if (transport?.schemes === undefined)
    throw invalid(`transports[${at}]: expected the result of a call such as unix()`);
  return transport.schemes;
}
