using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Cluster.Tests.OwnCode;
using Swim.Core.Tests.Cells;
using Swim.Node.Calls;
using Swim.Node.Embedding;
using Swim.Node.Http;
using Swim.Node.Serving;

namespace Swim.Application.Tests.RealNodes;

/// <summary>Submissions that differ only in labels and a concurrency key share one reading, and nobody can tell.</summary>
[Trait("Speed", "Slow")]
public sealed class SharedCompilationTests
{
    private static readonly string[] Inputs =
    [
        """{"i":1}""", """{"i":"5s"}""", """{"i":[1.50]}""", """{"i":[]}""", """{"i":null}""", """{"j":1}""", "null", "", "{",
        """{ "z": 1E2, "😀": -0, "\uffff": 12345678901234567890123, "i": { "0": "\u00e9\n" } }""",
    ];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public async Task Bytes_warnings_and_refusals_are_those_of_a_full_reading(ulong seed)
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        var compiler = new WorkflowCompiler(await app.Web.Services.GetRequiredService<EmbeddedNode>().Parts);
        var call = new HttpCall(new DefaultHttpContext(), default);
        var documents = new KeyedDocuments(seed);
        var filled = 0;
        for (var round = 0; round < 4_000; round++)
        {
            var request = new V1.SubmitWorkflowRequest
            {
                Document = documents.Document(),
                Format = documents.OneOf("json", "json", "json4", "", "yaml"),
                InputJson = documents.OneOf(Inputs),
                Labels = { documents.Labels() },
            };
            var shared = await DescribeAsync(compiler.CompileSharedAsync(request, call));

            // No reading is known with this document beside it.
            request.Documents[$"unused-{round}.json"] = "";
            Assert.Equal(await DescribeAsync(compiler.CompileAsync(request, call)), shared);
        }

        Assert.InRange(filled, 1_000, int.MaxValue);

        async Task<string> DescribeAsync(ValueTask<CompiledWorkflow> compiling)
        {
            try
            {
                var (read, definition, input) = await compiling;
                if (definition != read.Canonical) filled++;
                return string.Join('\n', [
                    Encoding.Latin1.GetString([.. definition, .. input]),
                    $"{read.UsesTrace}",
                    .. read.RequiredGrants,
                    .. compiler.Warnings(read, input, call),
                ]);
            }
            catch (RpcException refusal)
            {
                return refusal.Message;
            }
        }
    }

    [Fact]
    public async Task Jobs_with_different_values_share_a_reading_and_allocate_little()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        var node = await app.Web.Services.GetRequiredService<EmbeddedNode>().Parts;
        var (compiler, call) = (new JobCompiler(node, new WorkflowCompiler(node)), new DirectContext(("", ""), default));
        var readings = new HashSet<ParsedDocument>();
        var bytes = new List<long>();

        for (var index = 1; index <= 100; index++)
        {
            var job = new V1.EnqueueJobRequest
            {
                Handler = "remote:send",
                ArgumentsJson = index % 2 == 0 ? """{"order":null}""" : $$"""{"order":{{index}}}""",
                ConcurrencyKey = $"tenant-{index}",
                TimeoutMs = index,
                DelayMs = index,
                Attempts = index,
            };
            var before = GC.GetAllocatedBytesForCurrentThread();
            var compiling = compiler.CompileAsync(job, call);
            bytes.Add(GC.GetAllocatedBytesForCurrentThread() - before);
            var (read, definition, _) = await compiling;
            readings.Add(read);
            Assert.Contains($"tenant-{index}", Encoding.UTF8.GetString(definition), StringComparison.Ordinal);
        }

        // A template is compiled again whenever the node's view of its members changes, which it does just after startup.
        Assert.InRange(readings.Count, 1, 10);
        Assert.InRange(bytes.Order().ElementAt(bytes.Count / 2), 1, 16_000);
    }
}
