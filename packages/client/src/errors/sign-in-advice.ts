/** The advice for a network whose gateway answers in place of the address that was dialled. */
export const signInAdvice = 'If this network wants a sign-in, as in a hotel, sign in with a browser.';
