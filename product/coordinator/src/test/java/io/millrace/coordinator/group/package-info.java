/**
 * Tests of the group coordinator: transcripts of its behaviour, randomized model tests, and tests of single requests.
 */
@NullMarked
package io.millrace.coordinator.group;

import org.jspecify.annotations.NullMarked;
