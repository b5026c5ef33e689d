/**
 * An idle task runs once in this many peer rounds, and a busy task in every round: waking up takes more CPU time than
 * the check itself.
 */
export const quietRounds = 5;
