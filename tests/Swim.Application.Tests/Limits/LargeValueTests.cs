using System.Diagnostics.Tracing;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers;
using Swim.Client.Values;
using Swim.Core.Workflows;

namespace Swim.Application.Tests.Limits;

/// <summary>
/// The shared array pool keeps one array of each size for every thread, and no memory limit counts those. So large values must be converted
/// without renting large arrays, and their JSON must still be what System.Text.Json produces.
/// </summary>
public sealed class LargeValueTests
{
    private const int RentedLengthMax = 64 << 10;

    private static readonly JsonSerializerOptions Web = ValueJson.Complete(JsonSerializerOptions.Web);
    private static readonly ValueJson Json = new(Web, NullLogger.Instance);

    [Theory]
    [InlineData("plain text ", 100_000, 1)]
    [InlineData("a \"line\"\n", 50_000, 1)]
    [InlineData("short ", 10, 10_000)]
    public async Task A_large_value_rents_no_large_array(string text, int repeats, int count)
    {
        var value = Enumerable.Repeat(string.Concat(Enumerable.Repeat(text, repeats)), count).ToArray();
        var expected = JsonSerializer.SerializeToUtf8Bytes(value, Web);
        using var result = new ResultBuffer(LargeResultLimiter.BytesMax);
        using var rentals = new RentalListener();

        var argument = rentals.Watch(() => Json.WriteUtf8(value, typeof(string[])));
        await rentals.Watch(() => Json.WriteAsync(result, value, typeof(string[]), default));
        var stored = rentals.Watch(() => JsonDocumentReader.Read(expected));
        var read = rentals.Watch(() => Json.Read<string[]>(Encoding.UTF8.GetString(expected)));

        Assert.InRange(rentals.LargestLength, 0, RentedLengthMax);
        Assert.Equal(expected, argument);
        Assert.Equal(expected, result.ToArray());
        Assert.Equal(value, stored.Root!.Items.Select(static item => item.Value));
        Assert.Equal(value, read);

        // The listener must notice what the serializer rents by itself.
        rentals.Watch(() => JsonSerializer.SerializeToUtf8Bytes(value, Web));
        Assert.True(rentals.LargestLength > RentedLengthMax);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Long_strings_are_written_as_the_serializer_writes_them(bool isCustomized)
    {
        var options = !isCustomized ? Web : ValueJson.Complete(new JsonSerializerOptions
        {
            WriteIndented = true,
            IndentSize = 3,
            NewLine = "\r\n",
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            DictionaryKeyPolicy = JsonNamingPolicy.SnakeCaseLower,
            TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(
                static contract => contract.NumberHandling = JsonNumberHandling.AllowReadingFromString),
        });
        var json = new ValueJson(options, NullLogger.Instance).Unchecked;
        string[] specials = ["", "\U0001F600", "\uD83D", "\uDE00", "\uD83D\uD83D\uDE00", "é<\"\n"];

        // These lengths put each special character before, on and after the end of a segment.
        foreach (var start in Enumerable.Range(2_045, 5).Select(static length => new string('x', length)))
        {
            var texts = specials.SelectMany(special => new[] { start + special, start + special + start }).ToList();
            var value = new Dictionary<string, object?> { ["AllTexts"] = texts, ["OneText"] = texts[3], ["NoText"] = new string?[1] };

            Assert.Equal(JsonSerializer.Serialize(value, options), json.Write(value, value.GetType()));
            Assert.Equal(JsonSerializer.Serialize(texts[3], options), json.Write(texts[3], typeof(string)));
            Assert.Equal(texts[3], json.Read<string>(json.Write(texts[3], typeof(string))));
        }
    }

    [Fact]
    public void A_long_string_with_half_a_surrogate_pair_is_rejected()
    {
        var text = $"\"{new string('x', 100_000)}\\uD83Dx\"";

        Assert.Throws<JsonException>(() => Json.Read<string>(text));
        Assert.Null(JsonDocumentReader.Read(Encoding.UTF8.GetBytes(text)).Root);
    }

    [Fact]
    public async Task An_oversized_string_is_abandoned_at_the_limit()
    {
        using var result = new ResultBuffer(100_000);

        await Assert.ThrowsAsync<IOException>(() => Json.WriteAsync(result, new string('x', 1_000_000), typeof(string), default));

        Assert.True(result.IsFull);
        Assert.InRange(result.Length, 100_000, 200_000);
    }

    // The pool raises its events on the thread that rents, so the rentals of other tests can be ignored.
    private sealed class RentalListener : EventListener
    {
        private int _watchedThread;

        public int LargestLength { get; private set; }

        public T Watch<T>(Func<T> action)
        {
            _watchedThread = Environment.CurrentManagedThreadId;
            var result = action();
            _watchedThread = 0;
            return result;
        }

        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name == "System.Buffers.ArrayPoolEventSource") EnableEvents(eventSource, EventLevel.Verbose);
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            if (Environment.CurrentManagedThreadId == _watchedThread && eventData.EventName == "BufferRented")
                LargestLength = Math.Max(LargestLength, (int)eventData.Payload![1]!);
        }
    }
}
