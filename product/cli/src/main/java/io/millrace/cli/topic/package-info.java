/**
 * {@code millrace topic}: create, describe, alter and delete topics.
 */
@NullMarked
package io.millrace.cli.topic;

import org.jspecify.annotations.NullMarked;
