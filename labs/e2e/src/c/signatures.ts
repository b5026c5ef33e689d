import { constants, createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';

const message = 'a license';
const groupOrder = 2n ** 252n + 27742317777372353535851937790883648493n;

const vector = (name: string, key: string, signature: Buffer, isValid = false) => ({
  ...{ name, key, message, isValid },
  signature: signature.toString('base64url'),
});
const derOf = (key: KeyObject): Buffer => createPublicKey(key).export({ type: 'spki', format: 'der' });
const longer = (bytes: Buffer): Buffer => Buffer.concat([bytes, Buffer.of(0)]);

function ed25519Cases(): readonly object[] {
  const { privateKey } = generateKeyPairSync('ed25519');
  const key = `ed25519:${derOf(privateKey).subarray(-32).toString('base64url')}`;
  const signature = sign(null, Buffer.from(message), privateKey);
  const s = BigInt(`0x${Buffer.from(signature.subarray(32).toReversed()).toString('hex')}`);
  const largeS = Buffer.from((s + groupOrder).toString(16), 'hex').toReversed();
  const neutral = Buffer.concat([Buffer.of(1)], 32);
  return [
    vector('Ed25519', key, signature, true),
    vector('Ed25519 of another text', key, sign(null, Buffer.of(0), privateKey)),
    vector('Ed25519 with a further byte', key, longer(signature)),
    vector("S above the group's order", key, Buffer.concat([signature.subarray(0, 32), largeS])),
    vector('a key of small order', `ed25519:${neutral.toString('base64url')}`, Buffer.concat([neutral], 64)),
  ];
}

function rsaCases(modulusLength: number): readonly object[] {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength });
  const key = `rsa:${derOf(privateKey).toString('base64url')}`;
  const pss = (text: string, saltLength = 32) =>
    sign('sha256', Buffer.from(text), { key: privateKey, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength });
  return [
    vector(`RSA with ${modulusLength} bits`, key, pss(message), modulusLength >= 2_048),
    vector('RSA of another text', key, pss('')),
    vector('RSA with a further byte', key, longer(pss(message))),
    vector('a key with a further byte', `rsa:${longer(derOf(privateKey)).toString('base64url')}`, pss(message)),
    vector('a shorter salt', key, pss(message, 20)),
    vector('PKCS #1 v1.5', key, sign('sha256', Buffer.from(message), privateKey)),
  ];
}

/** The cases for `unit signatures`, as JSON: the rules of docs/reference/license-file.md. */
export const signatureCases = (): string =>
  JSON.stringify([...ed25519Cases(), ...[2_046, 2_048, 2_050].flatMap(rsaCases)]);
