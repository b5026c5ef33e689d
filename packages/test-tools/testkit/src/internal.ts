export { AnswerDelay } from './virtual/answer-delay.ts';
