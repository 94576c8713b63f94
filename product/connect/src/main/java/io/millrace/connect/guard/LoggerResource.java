package io.millrace.connect.guard;

import io.millrace.connect.herder.LogLevels;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.entities.LoggerLevel;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;
import org.jspecify.annotations.Nullable;

/** Serves {@code /admin/loggers} in place of Kafka Connect's resource, which needs Log4j. */
@Path("/admin/loggers")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class LoggerResource {
    private final Herder herder;

    LoggerResource(Herder herder) {
        this.herder = herder;
    }

    @GET
    public Map<String, LoggerLevel> list() {
        return herder.allLoggerLevels();
    }

    @GET
    @Path("/{logger}")
    public LoggerLevel get(@PathParam("logger") String logger) {
        LoggerLevel level = list().get(logger);
        if (level == null) {
            throw new ConnectRestException(404, "There is no logger " + logger + ". GET /admin/loggers lists them");
        }
        return level;
    }

    @PUT
    @Path("/{logger}")
    public Response set(
            @PathParam("logger") String logger,
            @QueryParam("scope") @DefaultValue("worker") String scope,
            @Nullable Map<String, String> body) {
        String level =
                body == null ? "" : Objects.toString(body.get("level"), "").toUpperCase(Locale.ROOT);
        if (!LogLevels.NAMES.contains(level)) {
            throw new ConnectRestException(
                    400,
                    "The field level must be one of " + String.join(", ", LogLevels.NAMES) + ", but it is '" + level
                            + "'");
        }
        return switch (scope.toLowerCase(Locale.ROOT)) {
            case "worker" ->
                Response.ok(herder.setWorkerLoggerLevel(logger, level)).build();
            case "cluster" -> {
                herder.setClusterLoggerLevel(logger, level);
                yield Response.noContent().build();
            }
            default ->
                throw new ConnectRestException(400, "The scope must be worker or cluster, but it is '" + scope + "'");
        };
    }
}
