/** Commands that print the activity reports of the brokers. They are subcommands of topic, group and cluster. */
@NullMarked
package io.millrace.cli.report;

import org.jspecify.annotations.NullMarked;
