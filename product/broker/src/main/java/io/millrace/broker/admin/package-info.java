/** Operations with which an operator changes brokers, replicas and deleted topics. */
@NullMarked
package io.millrace.broker.admin;

import org.jspecify.annotations.NullMarked;
