/** Operations with which an operator changes brokers, replicas and deleted topics. */
@NullMarked
package io.millrace.admin;

import org.jspecify.annotations.NullMarked;
