using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Swim.Node.Calls;

namespace Swim.Node.Http;

/// <summary>
/// Generates the OpenAPI 3.1 description of the HTTP API, from the same route records that serve it and from the protobuf descriptors of
/// its messages.
/// </summary>
internal sealed class OpenApi
{
    // The API already has a message named Problem.
    private const string ProblemName = "HttpProblem";
    private const string TokenDescription = "A token of 'swim token user'. A node with --tls on needs it. Send it only by https.";
    private static readonly string[] BodyFields = ["document", "format", RequestBody.JobField];
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };
    private readonly OpenApiSchemas _schemas = new();

    private OpenApi()
    {
    }

    /// <summary>Returns the description of a node's own HTTP port, as JSON.</summary>
    public static string Write(IReadOnlyList<HttpRoute> routes)
    {
        var document = DocumentOf(routes, "/");
        var bearer = new JsonObject { ["type"] = "http", ["scheme"] = "bearer", ["description"] = TokenDescription };
        document["components"]!["securitySchemes"] = new JsonObject { ["token"] = bearer };
        // The empty requirement makes the token optional, so that one description fits nodes with and without TLS.
        document["security"] = new JsonArray(new JsonObject { ["token"] = new JsonArray() }, new JsonObject());
        foreach (var probe in routes.Where(static route => route.Rule.Audience == Audience.Probes))
            document["paths"]![probe.Pattern]!["get"]!["security"] = new JsonArray();
        return document.ToJsonString(Indented) + "\n";
    }

    /// <summary>Returns the description of the routes in an application, which has its own authentication.</summary>
    public static string Write(IReadOnlyList<HttpRoute> routes, string server) => DocumentOf(routes, server).ToJsonString(Indented) + "\n";

    private static JsonObject DocumentOf(IReadOnlyList<HttpRoute> routes, string server)
    {
        var description = new OpenApi();
        var paths = new JsonObject(routes.GroupBy(static route => route.Pattern)
            .Select(path => KeyValuePair.Create(path.Key, (JsonNode?)description.PathOf(path))));
        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject
            {
                ["title"] = "Swim Orchestrator",
                ["version"] = typeof(OpenApi).Assembly.GetName().Version!.ToString(3),
                ["description"] = "The HTTP API of a node. Any node accepts any request. Messages are those of protos/swim/v1 in the protobuf JSON mapping, with the field names of these files.",
                ["license"] = new JsonObject { ["name"] = "Apache-2.0", ["identifier"] = "Apache-2.0" },
            },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = server }),
            ["paths"] = paths,
            ["components"] = new JsonObject { ["schemas"] = description._schemas.ToJson() },
        };
    }

    private JsonObject PathOf(IEnumerable<HttpRoute> routes) =>
        new(routes.Select(route => KeyValuePair.Create(route.Method.ToLowerInvariant(), (JsonNode?)OperationOf(route))));

    private JsonObject OperationOf(HttpRoute route)
    {
        var operation = new JsonObject { ["operationId"] = route.Rule.Name, ["summary"] = route.Summary };
        operation["parameters"] = ParametersOf(route);
        if (route.TakesDocument) operation["requestBody"] = BodyOf(route.Request!);
        if (route.TakesEntries) operation["requestBody"] = EntriesOf(route.Request!);
        if (route.TakesMessage) operation["requestBody"] = MessageOf(route.Request!);
        operation["responses"] = ResponsesOf(route);
        return operation;
    }

    private JsonObject EntriesOf(MessageDescriptor request)
    {
        var list = request.FindFieldByNumber(1);
        _schemas.Request(list.MessageType, list.MessageType.FindFieldByNumber(1).Name);
        return MessageOf(request);
    }

    private JsonObject MessageOf(MessageDescriptor request)
    {
        var schema = _schemas.Request(request, request.FindFieldByNumber(1).Name);
        var content = new JsonObject { [ProtoJson.ContentType] = new JsonObject { ["schema"] = schema } };
        return new JsonObject { ["required"] = true, ["content"] = content };
    }

    private JsonArray ParametersOf(HttpRoute route)
    {
        if (route.TakesEntries) return [];
        var fields = route.Request?.Fields.InDeclarationOrder().Where(field => !route.TakesDocument || !BodyFields.Contains(field.Name))
            ?? [];
        var parameters = fields.Select(field => ParameterOf(field, route.Pattern.Contains($"{{{field.Name}}}", StringComparison.Ordinal)));
        var headers = route.Headers.Select(static header => new JsonObject
        {
            ["name"] = header.Name,
            ["in"] = "header",
            ["description"] = header.Meaning,
            ["schema"] = new JsonObject { ["type"] = "string" },
        });
        return [.. parameters, .. headers];
    }

    private JsonObject ParameterOf(FieldDescriptor field, bool isInPath)
    {
        var parameter = new JsonObject { ["name"] = field.Name, ["in"] = isInPath ? "path" : "query" };
        if (isInPath) parameter["required"] = true;
        if (_schemas.DescriptionOf(field) is { } text) parameter["description"] = text;
        parameter["schema"] = field.IsMap ? MapInQuery() : _schemas.Of(field);
        return parameter;
    }

    // A map is described as an array of strings. For an object, a generated client would send each entry as a separate parameter.
    private static JsonObject MapInQuery() => new()
    {
        ["type"] = "array",
        ["items"] = new JsonObject { ["type"] = "string", ["description"] = "NAME=VALUE" },
    };

    private JsonObject BodyOf(MessageDescriptor request)
    {
        var document = _schemas.Add("WorkflowDocument", new JsonObject
        {
            ["type"] = "object",
            ["description"] =
                "A workflow, as docs/reference/documents.md describes it. An object with document or job is read as a request instead.",
            ["not"] = new JsonObject { ["anyOf"] = DocumentOrJob() },
        });
        var content = new JsonObject();
        foreach (var (mediaType, format) in RequestBody.MediaTypes)
        {
            content[mediaType] = new JsonObject
            {
                ["schema"] = format == "json"
                    ? new JsonObject { ["oneOf"] = new JsonArray(document.DeepClone(), RequestOf(request)) }
                    : new JsonObject { ["type"] = "string", ["description"] = "A workflow document in YAML." },
            };
        }

        return new JsonObject
        {
            ["required"] = true,
            ["description"] = $"At most {RequestBody.BytesMax} bytes of UTF-8.",
            ["content"] = content,
        };
    }

    private JsonObject RequestOf(MessageDescriptor request)
    {
        if (request.FindFieldByName(RequestBody.JobField) is not { } job) return _schemas.Request(request, "document");
        _schemas.Request(job.MessageType, job.MessageType.FindFieldByNumber(1).Name);
        return new JsonObject { ["allOf"] = new JsonArray(_schemas.Request(request)), ["oneOf"] = DocumentOrJob() };
    }

    private static JsonArray DocumentOrJob() => new(
        new JsonObject { ["required"] = new JsonArray("document") }, new JsonObject { ["required"] = new JsonArray(RequestBody.JobField) });

    private JsonObject ResponsesOf(HttpRoute route)
    {
        var responses = new JsonObject();
        foreach (var (status, meaning) in route.SuccessStatuses) responses[Text(status)] = SuccessOf(route, status, meaning);
        foreach (var status in route.ErrorStatuses) responses[Text(status)] = ErrorResponseOf(route, status);
        if (route.Response is not null) responses["default"] = ProblemOf("Any other error.");
        return responses;
    }

    private JsonObject SuccessOf(HttpRoute route, int status, string meaning)
    {
        var response = new JsonObject { ["description"] = meaning };
        if (status == StatusCodes.Status204NoContent) return response;
        var schema = route.Response is { } message
            ? _schemas.Response(message)
            : new JsonObject { ["type"] = route.ContentType == ProtoJson.ContentType ? "object" : "string" };
        response["content"] = new JsonObject { [MediaTypeOf(route.ContentType)] = new JsonObject { ["schema"] = schema } };
        return response;
    }

    private JsonObject ErrorResponseOf(HttpRoute route, int status)
    {
        var response = route.Response is not null
            ? ProblemOf(ReasonPhrases.GetReasonPhrase(status))
            : SuccessOf(route, status, "Not ready.");
        if (status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable)
            response["headers"] =
                new JsonObject
                {
                    ["Retry-After"] =
                        new JsonObject { ["description"] = "Seconds to wait.", ["schema"] = new JsonObject { ["type"] = "integer" } },
                };
        return response;
    }

    private JsonObject ProblemOf(string meaning) => new()
    {
        ["description"] = meaning,
        ["content"] = new JsonObject { [Problem.ContentType] = new JsonObject { ["schema"] = _schemas.Add(ProblemName, ProblemSchema()) } },
    };

    private static JsonObject ProblemSchema()
    {
        static JsonObject Property(string type, string meaning) => new() { ["type"] = type, ["description"] = meaning };
        var properties = new JsonObject
        {
            ["type"] = Property("string", "about:blank; see code."),
            ["title"] = Property("string", "Name of the status."),
            ["status"] = Property("integer", "The HTTP status."),
            ["detail"] = Property("string", "Same as message."),
            ["code"] = Property("string", "Stable error code in upper case, as in the gRPC Error."),
            ["message"] = Property("string", "What is wrong, where, and what to do; one line for each error in a document."),
            ["retryable"] = Property("boolean", "True if the same request may succeed later or on another node."),
            ["retry_after_ms"] = new JsonObject { ["type"] = "string", ["format"] = "int64", ["pattern"] = "^-?[0-9]+$" },
        };
        var required = new JsonArray([.. properties.Select(static property => (JsonNode)property.Key)]);
        properties["holder"] = Property("string", "With KEY_TAKEN or WORKFLOW_ENDED: the ID of the workflow that has the key.");
        properties["key_unconfirmed"] = Property("boolean", "With KEY_TAKEN: true if the holder was given the key without a quorum.");
        properties["successor"] = Property("string", "With WORKFLOW_ENDED: the ID of the later run at which to repeat the request.");
        return new JsonObject
        {
            ["type"] = "object",
            ["description"] = "Why a request failed (RFC 9457), with the fields of the gRPC Error.",
            ["properties"] = properties,
            ["required"] = required,
        };
    }

    private static string MediaTypeOf(string contentType) => contentType.Split(';')[0];

    private static string Text(int status) => status.ToString(CultureInfo.InvariantCulture);
}
