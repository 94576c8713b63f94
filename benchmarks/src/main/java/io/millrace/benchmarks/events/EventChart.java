package io.millrace.benchmarks.events;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Draws the p99 of each second as SVG, on a logarithmic scale. Each event has a panel, in which all programs start together. */
final class EventChart {
    private static final int LEFT = 58;
    private static final int RIGHT = 888;
    private static final int TOP = 74;
    private static final int BOTTOM = 284;
    private static final int GAP = 4;
    private static final int LINE_HEIGHT = 14;
    private static final int LEGEND_WIDTH = 90;

    /** Fits the longest word of a label. The panels share the remaining width by their length. */
    private static final int PANEL_WIDTH_MIN = 68;

    private static final String TEXT_COLOUR = "#24292f";
    private static final Map<String, String> COLOURS = Map.of("Millrace", "#0969da", "Kafka", "#d97706");

    private final StringBuilder svg = new StringBuilder();
    private final List<RunResult> runs;

    /** Powers of ten above 1 ms. */
    private final int decades;

    private EventChart(List<RunResult> runs) {
        this.runs = runs;
        double highestMs = runs.stream()
                .flatMap(run -> run.phases().values().stream())
                .flatMap(phase -> phase.p99MsBySecond().stream())
                .reduce(100.0, Math::max);
        this.decades = (int) Math.ceil(Math.log10(highestMs));
    }

    static String svg(List<Event> events, List<RunResult> runs, int recordsPerSecond) {
        return new EventChart(runs)
                .draw(
                        events,
                        "Producers' p99 latency in each second: three brokers, TLS, " + recordsPerSecond
                                + " records/s");
    }

    private String draw(List<Event> events, String title) {
        svg.append("""
            <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 900 310' role='img' font-family='Helvetica,Arial,sans-serif' font-size='12'>
            <title>%s</title>
            <rect width='900' height='310' rx='6' fill='#fff'/>
            <text x='%s' y='23' font-size='14' fill='%s'>%s</text>
            """.formatted(title, LEFT, TEXT_COLOUR, title));
        for (int i = 0; i < runs.size(); i++) {
            int x = RIGHT - LEGEND_WIDTH * (runs.size() - i);
            line(x + ",19 " + (x + 20) + ",19", colour(runs.get(i)), 3);
            text(x + 26, 23, "start", TEXT_COLOUR, runs.get(i).program());
        }
        for (int decade = 0; decade <= decades; decade++) {
            long ms = Math.round(Math.pow(10, decade));
            text(LEFT - 6, y((double) ms) + 4, "end", TEXT_COLOUR, ms < 1000 ? ms + " ms" : ms / 1000 + " s");
        }
        int spare = RIGHT - LEFT - PANEL_WIDTH_MIN * events.size();
        int allSeconds = events.stream().mapToInt(this::seconds).sum();
        int left = LEFT;
        for (Event event : events) {
            int width = PANEL_WIDTH_MIN + spare * seconds(event) / Math.max(1, allSeconds);
            drawPanel(event, left, width - GAP);
            drawRuns(event, left, width - GAP);
            left += width;
        }
        return svg + "</svg>\n";
    }

    private int seconds(Event event) {
        return runs.stream().mapToInt(run -> values(run, event).size()).max().orElse(0);
    }

    private static List<Double> values(RunResult run, Event event) {
        return run.phase(event).map(Phase::p99MsBySecond).orElse(List.of());
    }

    private void drawPanel(Event event, int left, int width) {
        svg.append("<rect x='%s' y='%s' width='%s' height='%s' fill='#f6f8fa'/>\n"
                .formatted(left, TOP, width, BOTTOM - TOP));
        for (int decade = 0; decade <= decades; decade++) {
            int y = y(Math.pow(10, decade));
            line(left + "," + y + " " + (left + width) + "," + y, "#d8dee4", 1);
        }
        String[] words = event.label.split(" ", -1);
        for (int i = 0; i < words.length; i++) {
            text(left + width / 2, TOP + 6 - LINE_HEIGHT * (words.length - i), "middle", TEXT_COLOUR, words[i]);
        }
        text(left + width / 2, BOTTOM + 16, "middle", TEXT_COLOUR, seconds(event) + " s");
    }

    private void drawRuns(Event event, int left, int width) {
        double step = (double) width / Math.max(1, seconds(event) - 1);
        int notes = 0;
        for (RunResult run : runs.reversed()) {
            List<Double> values = values(run, event);
            if (values.isEmpty()) {
                notes++;
                text(left + width / 2, TOP + LINE_HEIGHT * notes, "middle", colour(run), run.whyMissing(event));
            } else {
                line(
                        IntStream.range(0, values.size())
                                .mapToObj(i -> String.format(Locale.ROOT, "%.1f,%d", left + i * step, y(values.get(i))))
                                .collect(Collectors.joining(" ")),
                        colour(run),
                        1.5);
            }
        }
    }

    private int y(double ms) {
        return (int) Math.round(BOTTOM - (BOTTOM - TOP) * Math.log10(Math.max(1, ms)) / decades);
    }

    private static String colour(RunResult run) {
        return COLOURS.getOrDefault(run.program(), "#8c959f");
    }

    private void line(String points, String colour, double width) {
        svg.append("<polyline points='%s' fill='none' stroke='%s' stroke-width='%s' stroke-linejoin='round'/>\n"
                .formatted(points, colour, width));
    }

    private void text(int x, int y, String anchor, String colour, String text) {
        svg.append("<text x='%s' y='%s' text-anchor='%s' fill='%s'>%s</text>\n".formatted(x, y, anchor, colour, text));
    }
}
