/** A valid signature of the empty message for each algorithm, in base64url. That of Ed25519 is test 1 of RFC 8032. */
export const knownSignatures = {
  Ed25519: {
    publicKey: 'ed25519:11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
    signature: '5VZDAMNgrHKQhuLMgG6CioSHfx645dl02HPgZSJJAVVfuIIVkKM7rMYeOXAc-bRr0lv18FlbviRlUUFDjnoQCw',
  },
  'RSA-PSS': {
    publicKey:
      'rsa:MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEAyeZSazc_wZOPSks3-eZkY9kADa8qAJpZd1NMj2uf9qegKIXUixGDVDDuFTywoColqVuiy41Od9Yulncye49tGjahtWDmTgCnmAQSW004lr6C78cLSgXAyGcXAXzG2A-Z8OqQRXKVERlRpYpo85YjBpnAQzGXIl3gRgy8AgHCFR0UkR_ZnO-0wk0ZNnbH4QlyamOHF_2lfHWj9MdNaNYdciWrepBN-TN0If6ngYwwCeFlR8lzaKupfufqnde9SCHkupfweACIRrUco4xNCeq6IFAucwaRfdoMR_Vqb5sH33TJueMeAHJf4T8Yy918mvftYVxUZJFq3qgx4irtgHHtDQIDAQAB',
    signature:
      's7JAVJcO9cZlPOZhDufe3x-ZIZFKecZ6tfcNHtvKvLH_d7xn-hs2e7wGUcw5FBd8UsMKscdNIEpW1A27hh-BlAHhbhTxG2wjUQmWBqGGqSWTrA_lsVUNuLN1NDQlzJ4HU9JFtWCNfX8Dl8wejZzJq4_97U7u_lWb89gQk9IwNPPPat6_pkW-LWxRY6mSUZUagRlGFTrbTEkSxKk92YZGVf-jueYcY8qBJOACHRszbuvLMspJS-oTQl9No8nHMLT-rVv3amGHSunS5hNLDBGs8JaY5qZNxNnbtrrVookpI6SGUkXm6uSovi9qEvXYq3-EDmmasHhZkKpBaDn2ngrqQg',
  },
} as const;
