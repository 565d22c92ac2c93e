using System.Text;
using System.Text.Json;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Cells;

public sealed class DefinitionCacheTests
{
    [Fact]
    public void Of_many_small_documents_only_the_latest_are_kept()
    {
        var shared = new DefinitionCache();
        var read = Enumerable.Range(0, DefinitionCache.CountMax + 1).Select(number => shared.GetOrParse(Document(number))).ToList();
        Assert.All(read, Assert.NotNull);
        Assert.Same(read[1], shared.GetOrParse(Document(1)));
        Assert.NotSame(read[0], shared.GetOrParse(Document(0)));
    }

    [Theory]
    [InlineData(1, ClusterVersion.Latest)]
    [InlineData(2, 1)]
    [Trait("Speed", "Long")]
    public void A_shared_reading_gives_what_a_full_one_gives(ulong seed, int level)
    {
        var documents = new KeyedDocuments(seed);
        var shared = new DefinitionCache(level);
        var variants = 0;
        for (var round = 0; round < 1_500; round++)
        {
            // Bytes that no node would write must be judged alike too.
            var written = Encoding.UTF8.GetBytes(documents.Document());
            Compare(written);
            if (JsonDocumentReader.Read(written).Root is { } root && WorkflowReader.Read(root).Definition is { } read)
                Compare(CanonicalWorkflow.Write(RunLabels.Put(read, documents.Labels())));
        }

        Assert.InRange(variants, 500, int.MaxValue);

        void Compare(byte[] bytes)
        {
            var definition = shared.GetOrParse(bytes);
            Assert.Equal(Describe(WorkflowReader.FromCanonical(bytes, level).Definition), Describe(definition));
            if (definition?.Shared is not null) variants++;
        }
    }

    [Fact]
    public void Jobs_with_their_own_keys_share_one_reading_and_are_counted_so()
    {
        var shared = new DefinitionCache();
        var memory = new MemoryAccount();
        var jobs = Enumerable.Range(0, 3 * DefinitionCache.CountMax).Select(number => shared.GetOrParse(Keyed(number))!).ToList();

        jobs.ForEach(job => memory.Retain(job, Keyed(0)));

        Assert.All(jobs, job => Assert.Same(jobs[0].Tasks[0].Arguments, job.Tasks[0].Arguments));
        Assert.Same(jobs[^1], shared.GetOrParse(Keyed(jobs.Count - 1)));
        Assert.InRange(memory.Bytes / jobs.Count, 500, 700);
        jobs.ForEach(memory.Release);
        Assert.Equal(0, memory.Bytes);
    }

    private static string? Describe(WorkflowDefinition? read) => read is null ? null : JsonSerializer.Serialize(new
    {
        read,
        Bytes = CanonicalWorkflow.Write(read),
        Found = read.Tasks.Select(task => ReferenceEquals(task, read.Find(task.Id))),
        read.Kind,
        read.IsDelayed,
        read.Added,
        read.EventWaits.Names,
        read.Secrets,
    });

    private static byte[] Keyed(int number) => Encoding.UTF8.GetBytes(
        $$"""{"$level":2,"labels":{"n":"{{number}}"},"tasks":[{"concurrency":[{"key":"{{number}}","max":1}],"id":"a","tool":"a:b"}]}""");

    private static byte[] Document(int number) => Encoding.UTF8.GetBytes($$"""{"tasks":[{"id":"t{{number}}","tool":"a:b"}]}""");
}
