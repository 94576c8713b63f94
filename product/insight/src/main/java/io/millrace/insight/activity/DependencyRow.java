package io.millrace.insight.activity;

import io.millrace.system.UntrustedText;

/**
 * The state of something outside a broker on which it depends. The object store, the primary of a standby and the workers of Connect have reports
 * of their own. The component names are JSON fields.
 *
 * @param kind the label in metrics, such as {@code token_keys}
 * @param target its URL, file or name, without secrets
 * @param problem empty if it works
 * @param blocksLogins whether the problem keeps all users of an identity provider out
 * @param nextStep the effect of the problem, and what to do about it
 */
public record DependencyRow(
        int broker, String kind, String target, String problem, boolean blocksLogins, String nextStep) {
    private static final int PROBLEM_CHARS_MAX = 1_000;

    /** A remote server can choose a part of the problem's text. */
    public DependencyRow {
        problem = UntrustedText.oneLine(problem.substring(0, Math.min(problem.length(), PROBLEM_CHARS_MAX)));
    }
}
