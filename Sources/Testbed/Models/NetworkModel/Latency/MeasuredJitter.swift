import Raft

/// How the pings behind the built-in matrices varied within their hour, in microseconds: how far the mean exceeds the fastest,
/// and the standard deviation (github.com/vitorenesduarte/fantoch, `latency_aws` and `latency_gcp`, Apache-2.0 or MIT).
///
/// `ping` truncated the mean to a microsecond before squaring it, which adds up to 2 · mean · 1 µs to the variance. So more than
/// half of the reported AWS deviations are impossible for their range. Among the deviations that a report allows, the tables
/// have the one with which the slowest of 3,600 pings comes nearest to the reported maximum.
package enum MeasuredJitter {
  /// The medians of AWS, for its regions that were not measured.
  private static let typical = (excess: 64.0, deviation: 123.0)

  /// The jitter of each direction between two sites of a built-in matrix. AWS has the values of 2020 in all its matrices.
  package static func between(_ one: String, and other: String, in matrix: String) -> Jitter {
    guard one != other else { return .none }
    let (table, values) = matrix == LatencyTable.gcp2020.name ? (LatencyTable.gcp2020, gcp2020) : (.aws2020, aws2020)
    var (excess, deviation) = typical
    if let first = table.sites.firstIndex(of: one), let second = table.sites.firstIndex(of: other) {
      let (row, column) = (min(first, second), max(first, second))
      let pair = row * table.sites.count - row * (row + 1) / 2 + column - row - 1
      (excess, deviation) = (Double(values[2 * pair]), Double(values[2 * pair + 1]))
    }
    // Two independent gamma draws of half the shape add up to the round trip's.
    let scale = deviation * deviation / excess
    return .centred(shape: excess / scale / 2, scale: .nanoseconds(Int64((scale * 1_000).rounded())))
  }

  /// For each pair of ``LatencyTable/aws2020``, in the order of its upper triangle: the excess, then the deviation.
  private static let aws2020: [Int32] = [
    // from us-east-1
    92, 117, 75, 87, 3337, 2394, 136, 202, 2577, 1868, 38, 66, 79, 84, 43, 45, 6737, 4793, 87, 92, 538, 380, 27, 34,
    3329, 2044, 2387, 1665, 56, 158, 118, 172, 49, 94, 39, 39,
    // from us-east-2
    25, 73, 212, 106, 138, 349, 99, 65, 305, 520, 726, 134, 54, 214, 3608, 2343, 33, 60, 100, 78, 24, 169, 26, 183, 30,
    52, 30, 209, 227, 386, 43, 304, 44, 212,
    // from us-west-1
    143, 123, 614, 489, 58, 410, 35, 83, 32, 87, 144, 106, 2452, 2586, 49, 120, 3253, 2022, 20, 53, 23, 44, 85, 53, 25,
    102, 150, 336, 166, 106, 50, 323,
    // from us-west-2
    424, 574, 64, 300, 438, 228, 102, 82, 58, 245, 101, 62, 222, 90, 2858, 2500, 100, 128, 91, 298, 575, 632, 55, 388,
    1487, 662, 159, 172, 126, 41,
    // from ca-central-1
    47, 332, 70, 230, 684, 418, 420, 605, 1097, 1778, 53, 374, 459, 213, 34, 240, 31, 219, 34, 240, 30, 143, 72, 257,
    49, 41, 35, 247,
    // from sa-east-1
    74, 99, 54, 80, 488, 169, 76, 324, 604, 370, 141, 290, 45, 56, 51, 86, 24, 61, 40, 69, 91, 202, 51, 86, 46, 46,
    // from eu-west-1
    64, 129, 5181, 5520, 31, 47, 37, 55, 386, 342, 25, 134, 58, 84, 926, 664, 168, 110, 420, 279, 1040, 724, 1521, 718,
    // from eu-central-1
    155, 155, 33, 52, 29, 71, 76, 90, 19, 40, 26, 50, 25, 43, 31, 50, 108, 287, 27, 34, 25, 110,
    // from ap-northeast-1
    4022, 2074, 363, 139, 4815, 1102, 103, 46, 98, 74, 54, 80, 263, 170, 304, 797, 412, 136, 776, 323,
    // from ap-southeast-1
    27, 42, 35, 52, 20, 20, 25, 20, 32, 31, 29, 35, 1378, 1840, 2451, 1883, 21, 35,
    // from ap-southeast-2
    98, 103, 37, 47, 38, 62, 32, 45, 213, 116, 100, 189, 543, 629, 40, 66,
    // from ap-south-1
    30, 46, 2396, 2234, 27, 75, 32, 35, 607, 405, 492, 284, 31, 76,
    // from af-south-1
    14, 10, 15, 13, 13, 13, 101, 346, 28, 56, 14, 35,
    // from ap-east-1
    23, 26, 18, 16, 64, 187, 31, 46, 15, 17,
    // from eu-north-1
    15, 19, 64, 183, 20, 38, 15, 106,
    // from eu-south-1
    55, 146, 31, 35, 14, 19,
    // from eu-west-2
    66, 171, 105, 270,
    // from eu-west-3
    22, 34,
  ]

  /// For each pair of ``LatencyTable/gcp2020``, in the order of its upper triangle: the excess, then the deviation.
  private static let gcp2020: [Int32] = [
    // from asia-east1
    6142, 873, 239, 224, 449, 483, 534, 379, 406, 557, 270, 200, 1557, 1204, 1113, 1643, 255, 317, 407, 320, 274, 515,
    235, 265, 1347, 1032, 1721, 1705, 215, 216, 601, 683, 1216, 1058, 1437, 1396, 284, 336,
    // from asia-east2
    223, 144, 184, 315, 736, 259, 327, 281, 220, 319, 376, 509, 2471, 2305, 2021, 1741, 2974, 904, 1199, 1361, 332, 305,
    1657, 1344, 1095, 1258, 622, 476, 1768, 1493, 1040, 1491, 233, 211, 626, 399,
    // from asia-northeast2
    179, 129, 3057, 2586, 3630, 2231, 1436, 1291, 249, 173, 177, 425, 2557, 1233, 2828, 2811, 1256, 1272, 263, 329,
    2494, 2718, 2527, 1383, 1313, 1401, 1963, 1360, 833, 1032, 497, 455, 210, 232,
    // from asia-northeast1
    349, 434, 329, 299, 276, 259, 195, 260, 190, 279, 4215, 1508, 2492, 1185, 551, 727, 832, 1123, 2273, 1023, 2237,
    971, 3682, 2621, 245, 228, 1788, 1406, 2983, 1091, 292, 259,
    // from asia-southeast1
    198, 241, 1277, 1262, 253, 376, 329, 457, 459, 435, 4647, 1439, 2117, 1461, 1505, 1089, 290, 425, 2184, 3357, 1758,
    2392, 2168, 1545, 1596, 1399, 3389, 2791, 2195, 1080,
    // from asia-south1
    213, 200, 185, 169, 191, 379, 176, 283, 210, 190, 1290, 1138, 201, 385, 2690, 1042, 392, 687, 578, 652, 493, 530,
    2259, 457, 2134, 961, 207, 308,
    // from us-west1
    624, 487, 891, 558, 2889, 879, 2781, 1092, 270, 297, 2017, 1523, 947, 958, 2189, 1468, 1724, 1621, 422, 363, 1695,
    1438, 356, 524, 500, 354,
    // from us-west2
    197, 282, 227, 304, 219, 270, 392, 290, 205, 257, 368, 458, 370, 414, 199, 187, 224, 263, 271, 225, 280, 224, 227,
    261,
    // from australia-southeast1
    227, 212, 191, 336, 197, 370, 679, 619, 230, 447, 2082, 682, 212, 429, 233, 409, 1544, 1030, 472, 532, 1642, 885,
    // from us-central1
    392, 667, 436, 350, 314, 2220, 952, 427, 273, 175, 213, 235, 434, 531, 191, 323, 245, 518, 208, 262,
    // from us-east4
    251, 428, 245, 214, 719, 656, 718, 401, 342, 343, 371, 396, 221, 803, 839, 489, 333, 312,
    // from northamerica-northeast1
    745, 255, 205, 184, 428, 353, 190, 242, 251, 286, 219, 411, 188, 395, 444, 409,
    // from us-east1
    856, 727, 274, 326, 219, 351, 232, 164, 226, 323, 464, 353, 276, 311,
    // from europe-west2
    491, 327, 201, 185, 691, 170, 226, 137, 219, 289, 752, 569,
    // from europe-west4
    183, 144, 206, 182, 325, 141, 201, 223, 647, 327,
    // from europe-west1
    188, 192, 225, 139, 194, 199, 277, 431,
    // from europe-west3
    202, 157, 376, 218, 368, 439,
    // from europe-west6
    275, 1944, 177, 261,
    // from europe-north1
    872, 580,
  ]
}
