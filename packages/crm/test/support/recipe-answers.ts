/** Gives a recipe its options as a user types them. */
import {
  answerSetupUnattended,
  checkSetupAnswer,
  type SetupAnswers,
  type SetupQuestion,
} from '@holdfast/bootstrap';
import { answersOf, textQuestions, withAnyAnswers } from '#src/recipes/option-texts.js';
import type { Workload } from '#src/workloads/common/workload.js';
import { NODES } from './recipe-cluster.js';

export function typedAnswers<Answers>(workload: Workload<Answers>, texts: SetupAnswers): Answers {
  return answersOf(withAnyAnswers(workload), texts) as Answers;
}

export function questionsFor<Answers>(
  workload: Workload<Answers>,
  texts: SetupAnswers,
  nodes = NODES,
): readonly SetupQuestion[] {
  return textQuestions(withAnyAnswers(workload), nodes, texts);
}

export function answerUnattended<Answers>(
  workload: Workload<Answers>,
  given: SetupAnswers,
): ReturnType<typeof answerSetupUnattended> {
  return answerSetupUnattended((texts) => questionsFor(workload, texts), given);
}

export function optionErrors<Answers>(
  workload: Workload<Answers>,
  given: SetupAnswers,
): readonly string[] {
  return questionsFor(workload, given).flatMap((question) => {
    const answer = given[question.option];
    return answer === undefined ? [] : (checkSetupAnswer(question, answer) ?? []);
  });
}
