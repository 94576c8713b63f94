package io.millrace.cli.bench;

import io.millrace.cli.command.Terminal;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Shows throughput and latency of each past second, in one line of a terminal. Has its own thread. */
final class LiveView implements AutoCloseable {
    private final LoadMeter meter;
    private final PrintWriter out;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("live-view").factory());
    private int width;

    private LiveView(LoadMeter meter, PrintWriter out) {
        this.meter = meter;
        this.out = out;
    }

    static LiveView start(LoadMeter meter, PrintWriter out) {
        var view = new LiveView(meter, out);
        if (Terminal.isStderrTerminal()) {
            var _ = view.timer.scheduleAtFixedRate(view::show, 1, 1, TimeUnit.SECONDS);
        }
        return view;
    }

    private void show() {
        Histogram second = meter.next();
        print(
                second.getTotalCount() == 0
                        ? "warming up or waiting for records"
                        : String.format(Locale.ROOT, "%,d records/s, ", second.getTotalCount())
                                + LatencyPercentiles.of(second).text());
    }

    private void print(String line) {
        out.print('\r' + line + " ".repeat(Math.max(0, width - line.length())));
        out.flush();
        width = line.length();
    }

    @Override
    public void close() {
        timer.close();
        if (width > 0) {
            print("");
            out.print('\r');
            out.flush();
        }
    }
}
