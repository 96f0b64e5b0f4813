namespace GossipCluster.Core.Causality;

/// <summary>Lets tests use sets of dots dot by dot. The product needs only ranges.</summary>
internal static class SingleDots
{
    extension(DotSet set)
    {
        public int RangeCount => set.Sum(_ => 1);

        public static DotSet Of(Dot dot) => DotSet.Of(dot.Replica, dot.Counter, dot.Counter);

        public static DotSet Of(IEnumerable<Dot> dots)
        {
            var builder = new DotSet.Builder();
            foreach (var dot in dots) builder.Add(dot);
            return builder.ToSet();
        }

        public bool Contains(Dot dot) => set.Contains(dot.Replica, dot.Counter);

        public DotSet With(Dot dot) => set.Union(DotSet.Of(dot));

        public IEnumerable<Dot> Dots()
        {
            foreach (var range in set)
            {
                for (var counter = range.First; counter <= range.Last; counter++) yield return new Dot(range.Replica, counter);
            }
        }
    }

    extension(DotSet.Builder builder)
    {
        public bool Contains(Dot dot) => builder.Contains(dot.Replica, dot.Counter);

        public void Add(Dot dot) => builder.Add(dot.Replica, dot.Counter, dot.Counter);
    }
}
