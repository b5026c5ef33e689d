import { productVersion } from '@lic/common/src/system/product-version.ts';
import { expect, it } from 'vitest';
import { buildMsMax } from '../installed/artifacts.ts';
import { builtImage, whyNoImage, withBuildah } from './image.ts';

it('the command of docs/run/containers.md builds an image whose user runs lic', { timeout: buildMsMax }, async ({
  skip,
}) => {
  skip(whyNoImage !== undefined, whyNoImage);
  const script = `container=$(buildah from -q 'docker-archive:${await builtImage()}')
    buildah run $container sh -ec 'id -u; lic --version; lic identity -o /etc/lic'`;
  expect(await withBuildah(script, '/')).toMatch(new RegExp(`^7411\n${productVersion}\n.*ed25519:`, 's'));
});
