/**
 * Handlers for dynamic configurations.
 */
@NullMarked
package io.millrace.broker.api.configs;

import org.jspecify.annotations.NullMarked;
