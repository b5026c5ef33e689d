import { expect, it } from 'vitest';
import { otherMakerOf } from './other-makers.ts';

it.each([
  ['an LM-X license file', 2, '# mesh\nFEATURE mesh\n{\n VENDOR=EXAMPLE COUNT=3\n}'],
  ['an LM-X license file', 1, 'feature mesh { vendor = EXAMPLE }'],
  ['an LM-X configuration file', 1, 'DENY_USER_mesh = eve'],
  ['an RLM license file', 3, 'SERVER a 0a0b0c0d0e0f\r\nVENDOR example\r\nLICENSE example mesh 2.0 permanent 3 sig=0'],
  ['an RLM license file', 1, 'license example mesh 2.0 2030-01-31 uncounted hostid=any'],
  ['an RLM license file', 1, 'HOST a 0a0b0c0d0e0f 5053\nISV example'],
  ['an RLM options file', 2, 'GROUP g ann\nROAM_MAX_DAYS 3 mesh'],
  ['an RLM options file', 1, 'MAX 2 mesh internet_group lab'],
  ['an RLM options file', 1, 'INCLUDE mesh user ann id=7'],
  ['an RLM options file', 1, 'TIMEOUT 3600 mesh'],
  ['a Sentinel RMS license file', 1, '11 mesh 2.0 LONG NORMAL NETWORK EXCL 3_KEYS'],
  ['a Sentinel LDK (HASP) license file', 2, '<?xml version="1.0"?>\n<hasp_info><v2c>AA</v2c></hasp_info>'],
])('recognizes %s by line %i of %j', (kind, line, text) => {
  expect(otherMakerOf(text)).toMatchObject({ kind, line });
});

it.each([
  'LICENSE example mesh 2.0 permanent 3\nFEATURE mesh example 2.0 permanent 3 SIGN=0',
  'License for Example GmbH\nSERVER a ANY',
  '# INTERNET_GROUP is not for us\nGROUP internet_group ann\nINCLUDE mesh GROUP internet_group',
  'INCLUDE mesh:ID=7 USER ann\nTIMEOUT 3600 900',
])("does not take %j for another maker's", (text) => {
  expect(otherMakerOf(text)).toBeUndefined();
});
