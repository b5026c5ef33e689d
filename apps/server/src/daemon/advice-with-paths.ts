import { siteCommand } from '@lic/common/src/system/services/standard-place.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import type { Notice } from '@lic/protocol';
import { asksForLicense } from './license-request.ts';
import type { PullMode } from './pull-loop.ts';

const pull = 'lic license pull';
/** The commands that read the files of `lic setup`, and so need their directory or root. */
const byKeyCommand = /lic license (?:pull|admit [^`]+)/;

/** The advice for a license that has to be replaced, if the server knows the way to its vendor. */
function renewalAdvice(code: string, pulls: PullMode, dueText: string | undefined): string | undefined {
  const wanted = code === 'FEATURE_GAP' ? 'a license that covers the gap' : 'a new license';
  const order =
    dueText === undefined
      ? `Order ${wanted} from the vendor`
      : `A pulled license file is pending and will be loaded automatically on ${dueText}. If it does not contain the renewal, order ${wanted} from the vendor`;
  return {
    on: `${order}. The server pulls it automatically, or immediately if you run \`${pull}\` there.`,
    manual: `${order}, and run \`${pull}\` on a server. If you get a file instead, load it with \`lic license add FILE\`.`,
    none: undefined,
  }[pulls];
}

/** The absolute paths of a server's files. */
export interface ServerPaths {
  readonly config: string | undefined;
  /** The configuration of the machine's first vendor, by which `lic license pull` finds all others. */
  readonly firstConfig?: string | undefined;
  readonly license: readonly string[];
  /** The certificate that the server shows. */
  readonly certificate: string;
}

/**
 * The advice of a notice with this server's files in its commands, so that they work in any directory.
 *
 * @param dueText When the server will load a pulled file that it has held back.
 */
export function adviceWithPaths(
  notice: Notice,
  paths: ServerPaths,
  pulls: PullMode = 'none',
  dueText?: string,
): string {
  const { code } = notice;
  const advice = (asksForLicense(notice) ? renewalAdvice(code, pulls, dueText) : undefined) ?? notice.advice;
  const { config, firstConfig, license, certificate } = paths;
  if (firstConfig !== undefined && byKeyCommand.test(advice))
    return advice.replace(byKeyCommand, (command) => siteCommand(command, firstConfig));
  if (code === 'PROXY_REFUSES_CERTIFICATE') return advice.replace('DATA/tls.pem', () => quoted(certificate));
  const [file, ...others] = license;
  // Of several files, only the administrator knows which one is new.
  if (code === 'LICENSE_NOT_LOADED' && file !== undefined && others.length === 0)
    return advice.replace(' FILE`', () => ` ${quoted(file)}\``);
  return config === undefined ? advice : advice.replace(' --reread`', () => ` --reread -c ${quoted(config)}\``);
}
