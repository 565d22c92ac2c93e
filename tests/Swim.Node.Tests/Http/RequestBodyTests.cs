using Microsoft.AspNetCore.Http;
using Swim.Node.Http;
using Xunit;

namespace Swim.Node.Tests.Http;

public sealed class RequestBodyTests
{
    [Fact]
    public async Task A_body_is_read_no_further_than_its_limit_where_the_server_has_none()
    {
        using var body = new MemoryStream(new byte[RequestBody.BytesMax + (1 << 20)]);

        var refusal = await RefusalAsync(body);

        Assert.Contains($"more than {RequestBody.BytesMax} bytes", refusal.Message);
        Assert.True(body.Position < body.Length);
    }

    [Fact]
    public async Task A_request_that_is_too_large_is_not_called_a_document()
    {
        var text = $$"""{ "input_json": "{{new string('1', 16 << 20)}}", "document": "tasks: []" }""";
        using var body = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(text));
        Assert.StartsWith($"The request has {text.Length} bytes, with its document and input", (await RefusalAsync(body)).Message);
    }

    private static Task<HttpRefusal> RefusalAsync(Stream body)
    {
        var request = new DefaultHttpContext().Request;
        (request.ContentType, request.Body) = ("application/json", body);
        return Assert.ThrowsAsync<HttpRefusal>(() => RequestBody.ReadAsync(request, null!));
    }
}
