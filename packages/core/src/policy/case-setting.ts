import type { PolicyDocument } from './document.ts';

// The log has `ignoreCase` in a policy's document only if it is true, so `false` is found only in the text. The ledger
// reads that without the YAML parser, which clients don't load, and whose updates must not change the state.

const quoted = String.raw`"[^"\\]*(?:\\[^][^"\\]*)*"|(?:'[^']*')+`;
/** A comment, or a quoted scalar with the indicator or the indentation before it. */
const commentOrQuoted = new RegExp(String.raw`(?<!\S)#.*|((?:^|[[{,:?-])[ \t]*)(${quoted})`, 'gm');
/** No other key of a valid policy has a boolean value. Tags and anchors may precede it, and YAML 1.1 has more words. */
const settingOff = /(?<![^\s{,])ignoreCase\s*:\s*(?:[!&]\S*\s+)*(?:false|no?|off)(?![^\s,}])/i;

/** Whether the text of a valid policy says `ignoreCase: false`. */
export function keepsCase(text: string): boolean {
  if (!text.includes('ignoreCase')) return false;
  const bare = text.replaceAll(commentOrQuoted, (_, before = '', scalar = '') => {
    const word = (scalar as string).slice(1, -1);
    return `${before} ${/^\w+$/.test(word) ? word : ''}`;
  });
  return settingOff.test(bare);
}

/** The document with the default filled in: the case of user names is ignored unless the text says otherwise. */
export function withDefaultCase(document: PolicyDocument, text: string): PolicyDocument {
  return document.ignoreCase === true || keepsCase(text) ? document : { ...document, ignoreUserCase: true };
}
