/** The HTTP API for applications: sends and reads records, and serves queues. */
@NullMarked
package io.millrace.rest;

import org.jspecify.annotations.NullMarked;
