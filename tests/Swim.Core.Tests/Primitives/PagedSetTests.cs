using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Primitives;

public sealed class PagedSetTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(-1)]
    public void It_holds_what_a_sorted_set_holds_as_it_grows_and_empties(int drift)
    {
        var (random, set, model) = (new Random(7), new PagedSet<int>(), new SortedSet<int>());
        for (var step = 0; step < 20_000; step++)
        {
            var value = (drift * step) + random.Next(drift == 0 ? 3_000 : 3);
            Assert.Equal(model.Contains(value) ? value : null, set.Find(value));
            if (random.Next(3) == 0) Assert.Equal(model.Remove(value) ? value : null, set.Remove(value));
            else Put(value);
            if (step % 500 == 0) Assert.Equal(model.Where(one => one >= value), set.From(value));
        }

        Assert.Equal(model.ToList(), set.ToList());
        foreach (var value in model.OrderBy(_ => random.Next()).ToList())
        {
            Assert.Equal((model.Count, model.Min), (set.Count, set.Min));
            Assert.Equal(value, set.Remove(value));
            model.Remove(value);
        }

        Assert.Empty(set.From(int.MinValue));

        void Put(int value)
        {
            set.Put(value);
            model.Add(value);
        }
    }
}
