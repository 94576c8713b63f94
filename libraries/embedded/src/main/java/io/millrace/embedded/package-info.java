/**
 * Runs Millrace inside a test: start with {@link io.millrace.embedded.Millrace}.
 *
 * <p>The broker and its libraries are a resource of this jar. They are loaded by a class loader of their own, or run in a child
 * process, so they never meet the libraries of the test.
 */
@NullMarked
package io.millrace.embedded;

import org.jspecify.annotations.NullMarked;
