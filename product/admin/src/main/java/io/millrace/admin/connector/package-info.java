/**
 * The broker's part of Kafka Connect: it reads the reports of workers, and passes changes on to them. Both travel through topics, so a broker
 * calls no worker and loads none of its code.
 */
@NullMarked
package io.millrace.admin.connector;

import org.jspecify.annotations.NullMarked;
