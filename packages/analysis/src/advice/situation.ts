/** The facts from which advice is derived, and the advice that several causes share. */
import type { Design } from '../design/design.ts';
import type { Failure } from '../failures.ts';
import type { Finding } from '../findings.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Fix } from './fixes.ts';

export type Advice = { readonly problem: string; readonly fix: Fix };

export type Situation = {
  readonly design: Design;
  readonly findings: readonly Finding[];
  /** The node that runs the most services, and that should therefore win a fence race. */
  readonly busiest: Design['nodes'][number];
  readonly failure: Failure;
  readonly outcome: Outcome;
};

export function manual(text: string): Fix {
  return { text, commands: [] };
}

export function inspect({ failure }: Situation, problem: string): Advice {
  return {
    problem,
    fix: manual(`Run this command again with --show ${failure.id} to see the sequence of events.`),
  };
}

export function wiringAdvice({ findings }: Situation): Advice | undefined {
  const finding = findings.find(({ isUnsafe }) => isUnsafe);
  return finding && { problem: finding.text, fix: finding.fix };
}
