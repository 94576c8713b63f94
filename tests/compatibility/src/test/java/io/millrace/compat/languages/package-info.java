/**
 * Clients in other languages. Each has a driver in its own language, under {@code src/test/python}, {@code node} or {@code go}, which
 * reads operations as lines of JSON and prints their results. {@link io.millrace.compat.languages.Driver} runs it. {@link
 * io.millrace.compat.languages.LanguageSuite} has the tests, which are the same for all clients. {@link
 * io.millrace.compat.languages.ClientFailoverIT} runs them all at once against a cluster whose brokers fail.
 */
@NullMarked
package io.millrace.compat.languages;

import org.jspecify.annotations.NullMarked;
